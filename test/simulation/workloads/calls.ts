import {
  type CallOptions,
  type Client,
  type Entry,
  type OnceOptions,
  QuorateError,
  type Transaction,
  type TxnComparison,
  type TxnOperation,
  type TxnResult,
} from "@quorate/client";
import { account } from "../account.ts";
import {
  type Account,
  type Condition,
  type Request,
  type Result,
  type Step,
  absent,
  formatAccount,
  done,
} from "../model.ts";

// Sends the requests of the model through the client's API, and translates the responses back.

/** Receives each value that a caller sees, so that later conditions can name its revision. */
export type Observe = (condition: Condition) => void;

/** Sends one request through one method of the client. */
export type Send = (
  client: Client,
  request: Request,
  options: CallOptions & OnceOptions,
  observe: Observe,
) => Promise<Result>;

/** What a transaction function throws when a key that it requires is absent. */
class Missing extends Error {}

/** Returns the result that an error stands for, if the error depends on the content of the store. */
export function resultOfError(error: unknown): Result | undefined {
  if (error instanceof Missing) return ["missing"];
  if (!(error instanceof QuorateError) || error.outcome !== "not-applied") return undefined;
  if (error.reason === "REVISION_MISMATCH" || error.reason === "KEY_EXISTS") return ["failed"];
  if (error.reason === "REJECTED_BY_TRANSITION") return ["rejected"];
  return error.reason === "LEASE_NOT_FOUND" ? ["no-lease"] : undefined;
}

export function textOf(entry: { readonly value?: Uint8Array | undefined } | undefined): string {
  return entry?.value === undefined ? absent : Buffer.from(entry.value).toString();
}

/** Sends a request of one step and at most one condition through the method for that step. */
export const sendStep: Send = async (client, { id, conditions: [condition], success }, options, observe) => {
  const step = success.at(0)!;
  const { subject } = step;
  const recordSeen = (value: string, revision: string | undefined): string => {
    if (revision || value === absent) observe({ subject, value, revision });
    return value;
  };
  const instance = client.machine(account, subject);
  switch (step.kind) {
    case "get": {
      const entry = await client.get(subject, options);
      return ["ok", recordSeen(textOf(entry), entry?.revision)];
    }
    case "put": {
      const expected =
        condition?.revision === undefined ? ({ absent: true } as const) : { revision: condition.revision };
      const { revision } = await (condition === undefined
        ? client.put(subject, String(id), { ...options, ...expiryOf(step) })
        : client.compareAndSet(subject, expected, String(id), { ...options, ...expiryOf(step) }));
      recordSeen(String(id), revision);
      break;
    }
    case "delete":
      await client.delete(subject, { ...options, ifRevision: condition?.revision });
      break;
    case "read": {
      const { state, revision } = await instance.get(options);
      return ["ok", recordSeen(formatAccount(state), revision)];
    }
    case "deposit":
    case "raise":
    case "take": {
      const { output, revision } = await instance.execute(step.kind, { id, amount: step.amount }, options);
      return ["ok", recordSeen(formatAccount(output), revision)];
    }
    case "reset":
      await instance.delete({ ...options, ifRevision: condition?.revision });
      break;
    case "renew":
      await client.leases.keepAlive(subject, options);
      break;
    case "revoke":
      await client.leases.revoke(subject, options);
      break;
    default:
      throw new TypeError(`the client has no method for ${step.kind}`);
  }
  return ["ok", done];
};

/**
 * Sends a request through `client.txn`. `accounts` lists the names that refer to machine instances; all others are
 * keys.
 */
export function sendTxn(accounts: readonly string[]): Send {
  const subjectOf = (name: string) => (accounts.includes(name) ? { machine: account.name, id: name } : { key: name });
  const toComparison = ({ subject, revision }: Condition): TxnComparison => ({
    ...subjectOf(subject),
    ...(revision === undefined ? { absent: true } : { revision }),
  });
  const toOperation = (id: number, step: Step): TxnOperation => {
    if (step.kind === "put") return { put: { key: step.subject, value: String(id), ...expiryOf(step) } };
    if (step.kind === "get" || step.kind === "read") return { get: subjectOf(step.subject) };
    if (!("amount" in step)) return { delete: subjectOf(step.subject) };
    const input = { id, amount: step.amount };
    return { execute: { machine: account.name, id: step.subject, transition: step.kind, input } };
  };
  const resultOf = (result: TxnResult): string => {
    const state = result.state ?? result.output;
    if (state !== undefined) return formatAccount(state as unknown as Account);
    return result.key === undefined ? done : textOf(result);
  };
  return async (client, { id, conditions, success, failure }, options) => {
    const [then, otherwise] = [success, failure].map((steps) => steps.map((step) => toOperation(id, step)));
    // oxlint-disable-next-line unicorn/no-thenable -- the name of the field in the client API
    const txn = { compare: conditions.map(toComparison), then, else: otherwise };
    const { succeeded, results } = await client.txn(txn, options);
    return [succeeded ? "ok" : "failed", ...results.map(resultOf)];
  };
}

/** Runs the steps of a request in a transaction function. */
export const sendAsTxnFunction: Send = (client, { id, success }, options) =>
  client.transaction(async (transaction) => {
    const results = ["ok"];
    for (const step of success) results.push(await runStep(transaction, id, step));
    return results;
  }, options);

async function runStep(transaction: Transaction, id: number, step: Step): Promise<string> {
  const { subject } = step;
  const instance = transaction.machine(account, subject);
  switch (step.kind) {
    case "get":
      return textOf(await transaction.get(subject));
    case "require":
      return textOf(requirePresent<Entry>(await transaction.get(subject)));
    case "put":
      return transaction.put(subject, String(id), expiryOf(step)).then(() => done);
    case "delete":
      return transaction.delete(subject).then(() => done);
    case "read":
      return formatAccount((await instance.get()).state);
    case "deposit":
    case "raise":
    case "take":
      return formatAccount((await instance.execute(step.kind, { id, amount: step.amount })).output);
    case "drain": {
      const { state } = await instance.get();
      return formatAccount((await instance.execute("take", { id, amount: state.balance })).output);
    }
    default:
      throw new TypeError(`a transaction function cannot ${step.kind}`);
  }
}

/** Runs a `get` or `require` followed by a `put` of the same key through `client.update`. */
export const sendUpdate: Send = async (client, { id, success }, options) => {
  const { kind, subject } = success.at(0)!;
  let read: number | undefined;
  const replace = (old: number | undefined): number => {
    read = kind === "require" ? requirePresent(old) : old;
    return id;
  };
  await client.update(subject, replace, options);
  return ["ok", String(read ?? absent), done];
};

/** Runs `get` steps through `client.snapshot`. */
export const sendSnapshot: Send = async (client, { success }, options) => {
  const keys = success.map(({ subject }) => subject);
  return ["ok", ...(await client.snapshot(keys, options)).map(textOf)];
};

function expiryOf({ lease, ttlMs }: Step & { readonly kind: "put" }): { lease?: string; ttlMs?: number } {
  return { ...(lease !== undefined && { lease }), ...(ttlMs !== undefined && { ttlMs }) };
}

function requirePresent<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new Missing();
  return value;
}
