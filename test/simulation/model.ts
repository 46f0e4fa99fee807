import type { Model, Operation } from "@quorate/linearizability";

// The sequential specification. Every call is a transaction on one store that holds all keys, accounts and leases, so a
// linearizable history is strictly serializable.

/** One action of a request. `subject` is a key, an account id or a lease id. */
export type Step =
  | { readonly kind: "get" | "delete" | "read" | "reset" | "renew" | "revoke" | "expire"; readonly subject: string }
  /** Reads a key in a transaction function, which throws if the key is absent. */
  | { readonly kind: "require"; readonly subject: string }
  /** Reads an account in a transaction function, then withdraws the whole balance that it read. */
  | { readonly kind: "drain"; readonly subject: string }
  | { readonly kind: Transition; readonly subject: string; readonly amount: number }
  | { readonly kind: "put"; readonly subject: string; readonly lease?: string; readonly ttlMs?: number };

/**
 * A condition that holds if the key or account has this value. Every write stores a unique value, so a value identifies
 * a revision.
 */
export interface Condition {
  readonly subject: string;
  readonly value: string;
  /** The revision that the client sends; undefined if `value` is {@link absent}. */
  readonly revision: string | undefined;
}

/** A caller's request. `id` is unique: it is the value of each put, and each transition appends it to its account. */
export interface Request {
  readonly id: number;
  readonly conditions: readonly Condition[];
  readonly success: readonly Step[];
  readonly failure: readonly Step[];
}

/** `["ok" | "failed", ...one result per step]`, or a single {@link Rejection}. */
export type Result = readonly string[];

/** A result that leaves the store unchanged, but depends on its content. */
export type Rejection = "rejected" | "missing" | "no-lease";

/** The result of reading a key or account that does not exist. */
export const absent = "-";
/** The result of a step whose response is not checked. */
export const done = "done";

/** The state of the account machine. `history` lists the ids of all transitions, so a lost or repeated one shows. */
export interface Account {
  readonly balance: number;
  readonly history: string;
}

/** The transitions of an account. Of concurrent calls that `raise` it to one amount, exactly one succeeds. */
export type Transition = "deposit" | "take" | "raise";

/** Returns the new balance, or undefined if the transition is rejected. */
export function balanceAfter(transition: Transition, balance: number, amount: number): number | undefined {
  if (transition === "deposit") return balance + amount;
  if (transition === "take") return amount <= balance ? balance - amount : undefined;
  return amount > balance ? amount : undefined;
}

export function formatAccount({ balance, history }: Account): string {
  return history === "" ? absent : `${history}=${balance}`;
}

/** The name under which the expiry of a put with a TTL is modelled. */
export function ttlLeaseOf({ id }: Request, key: string): string {
  return `ttl${id}${key}`;
}

/**
 * The value of each key, account and lease. `KEY@` holds the lease that a key is attached to. An ended lease has the
 * value `ended`.
 */
type Store = Readonly<Record<string, string>>;

/** Stands for any value that no caller saw. Merging such states keeps the search small. */
const unseen = "?";

const readKinds: ReadonlySet<Step["kind"]> = new Set(["get", "require", "read", "renew"]);

/** Creates the model for checking one history. */
export function createStoreModel(history: readonly Operation<Request, Result>[]): Model<Store, Request, Result> {
  const seen = observedValues(history);
  const steps = history.flatMap(({ input }) => [...input.success, ...input.failure]);
  const resets = new Set(steps.filter(({ kind }) => kind === "reset").map(({ subject }) => subject));
  // Prunes the search. The final read lists every transition of an account that is never reset, so a state with a
  // transition that no caller saw is impossible.
  const isImpossible = (store: Store): boolean =>
    Object.entries(store).some(([subject, value]) => value.startsWith(`${unseen}=`) && !resets.has(subject));
  return {
    name: "transactional store",
    initial: {},
    step: (store, request, output) => {
      const next = { ...store };
      const result = applyRequest(next, request, seen);
      if (output !== undefined && output.join() !== result.join()) return [];
      if (result[0] === "ok" || result[0] === "failed") return output === undefined && isImpossible(next) ? [] : [next];
      return output === undefined ? [] : [store];
    },
    stateKey: formatStore,
    isReadOnly: ({ success, failure }, output) => {
      const taken = output === undefined ? [...success, ...failure] : { ok: success, failed: failure }[output[0] ?? ""];
      return taken?.every(({ kind }) => readKinds.has(kind)) ?? true;
    },
    describeOperation: (request, output) => `${formatRequest(request)} → ${output?.join(" ") ?? "?"}`,
    describeState: formatStore,
  };
}

/** Applies a request to the store in place. After a rejection the store must be discarded. */
function applyRequest(store: Record<string, string>, request: Request, seen: ReadonlySet<string>): Result {
  const holds = request.conditions.every(({ subject, value }) => (store[subject] ?? absent) === value);
  const results = [holds ? "ok" : "failed"];
  for (const step of holds ? request.success : request.failure) {
    const result = applyStep(store, step, request, seen);
    if (typeof result !== "string") return [result.rejection];
    results.push(result);
  }
  return results;
}

function applyStep(
  store: Record<string, string>,
  step: Step,
  request: Request,
  seen: ReadonlySet<string>,
): string | { readonly rejection: Rejection } {
  const { subject } = step;
  const value = store[subject];
  switch (step.kind) {
    case "get":
    case "read":
      return value ?? absent;
    case "require":
      return value ?? { rejection: "missing" };
    case "put": {
      if (step.lease !== undefined && step.lease in store) return { rejection: "no-lease" };
      if (!isCompared(request, step)) remove(store, subject);
      store[subject] = seen.has(String(request.id)) ? String(request.id) : unseen;
      const lease = step.ttlMs === undefined ? step.lease : ttlLeaseOf(request, subject);
      if (lease !== undefined) store[`${subject}@`] = lease;
      return done;
    }
    case "delete":
    case "reset":
      remove(store, subject);
      return done;
    case "deposit":
    case "take":
    case "raise":
    case "drain": {
      const [before = "", balanceText = "0"] = value?.split("=") ?? [];
      const balance = step.kind === "drain" ? 0 : balanceAfter(step.kind, Number(balanceText), step.amount);
      if (balance === undefined) return { rejection: "rejected" };
      const history = `${before}.${request.id}`;
      return (store[subject] = formatAccount({ balance, history: seen.has(history) ? history : unseen }));
    }
    case "renew":
      return value === undefined ? done : { rejection: "no-lease" };
    case "revoke":
    case "expire":
      for (const [name, lease] of Object.entries(store)) {
        if (lease === subject) remove(store, name.slice(0, -1));
      }
      if (!subject.startsWith("ttl")) store[subject] = "ended";
      return done;
  }
}

/** Whether a request depends on a key's value, so that a put keeps the key's TTL or lease (R70). */
function isCompared({ conditions, success, failure }: Request, put: Step): boolean {
  const branch = success.includes(put) ? success : failure;
  const isRead = branch.some(({ kind, subject }) => subject === put.subject && readKinds.has(kind));
  return isRead || conditions.some(({ subject }) => subject === put.subject);
}

function remove(store: Record<string, string>, subject: string): void {
  delete store[subject];
  delete store[`${subject}@`];
}

/** Every key value, and every prefix of an account history, that a caller saw. */
function observedValues(history: readonly Operation<Request, Result>[]): ReadonlySet<string> {
  const seen = new Set<string>();
  for (const { input, output = [] } of history) {
    for (const result of [...output, ...input.conditions.map(({ value }) => value)]) {
      const [text = ""] = result.split("=");
      for (let end = text.length; end > 0; end = text.lastIndexOf(".", end - 1)) seen.add(text.slice(0, end));
    }
  }
  return seen;
}

function formatStore(store: Store): string {
  let text = "";
  for (const name of Object.keys(store).toSorted()) text += `${name}:${store[name]} `;
  return text;
}

/** A request as one line, for traces and violations. */
export function formatRequest({ id, conditions, success, failure }: Request): string {
  const formatSteps = (list: readonly Step[]): string => list.map((step) => Object.values(step).join(" ")).join(", ");
  const tests = conditions.map(({ subject, value }) => `${subject} is ${value}`).join(" and ");
  return `#${id} ${tests && `if ${tests}: `}${formatSteps(success)}${failure.length > 0 ? `; else ${formatSteps(failure)}` : ""}`;
}
