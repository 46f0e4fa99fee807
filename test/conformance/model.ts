import { defineMachine, reject } from "@quorate/machine";
import { z } from "zod";
import type {
  Comparison,
  Driver,
  Expiry,
  Inputs,
  Instance,
  Request,
  Result,
  Step,
  Subject,
  Transition,
} from "./request.ts";

/** The state machine of the suite. */
export const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: {
    reset: { internal: true, apply: () => ({ delete: true }) },
    add: {
      input: z.number(),
      apply: (count: number, amount: number) => ({ state: count + amount, output: count + amount }),
    },
    refuse: { apply: () => reject("REFUSED") },
  },
});

export const valueBytesMax = 1_024;
export const leaseTtlMs = 600_000;

/** `anonymous` has no token, `guest` has no permissions, and `reader` can read everything. */
export type User = "anonymous" | "guest" | "reader" | "root";

interface Entry extends Expiry {
  readonly value: string | number;
  readonly version: number;
  /** The entry's revision. It is a placeholder such as `$keyRevision` until the case writes the entry. */
  readonly revision: string;
}

class Rejection extends Error {}

function rejectUnless(isSatisfied: boolean, reason: string): void {
  if (!isSatisfied) throw new Rejection(reason);
}

const reads: ReadonlySet<string> = new Set(["get", "list", "readState", "listStates", "alarms"]);
const retriedWithoutKey: ReadonlySet<string> = new Set(["grantLease", "keepAlive", "revokeLease"]);
const openToUsers: ReadonlySet<string> = new Set(["showLease", "members"]);

/** The expected behavior of a node, for the few keys, instances and the one lease of a case. */
export class Model {
  #keys = new Map<string, Entry>();
  #instances = new Map<string, Entry>();
  #hasLease = true;
  readonly #records = new Map<string, { readonly request: string; readonly result: Result }>();
  readonly #user: User;
  readonly #ignoresConditionIfMissing: boolean;

  constructor(exists: boolean, user: User, driver: Pick<Driver, "ignoresConditionIfMissing">) {
    this.#user = user;
    this.#ignoresConditionIfMissing = driver.ignoresConditionIfMissing === true;
    if (!exists) return;
    this.#keys.set("$a", { value: "old", version: 1, revision: "$keyRevision" });
    this.#instances.set("$a", { value: 10, version: 1, revision: "$stateRevision" });
  }

  /** Returns the state that an administrator must read back after the case. */
  state(): Result {
    return {
      keys: sortedEntries(this.#keys).map(([key, { value, version, ttlMs, lease }]) => {
        return { key, value, version, expires: (ttlMs ?? lease) !== undefined };
      }),
      instances: sortedEntries(this.#instances).map(([id, { value, version }]) => ({ id, state: value, version })),
      leased: this.#hasLease ? this.#leasedKeys() : null,
    };
  }

  /**
   * Applies a request atomically and returns its result. After an attempt has timed out, a rejection has an unknown
   * outcome unless it is recorded under the idempotency key, because that attempt may yet be applied (R16). A revocation
   * finds no lease if that attempt has ended it.
   */
  apply(request: Request, hasTimedOut = false): Result {
    const key = "idempotencyKey" in request ? request.idempotencyKey : undefined;
    const result = this.#applyOnce(request, key);
    if (hasTimedOut && "revoked" in result) return { revoked: false };
    const isUnrecorded =
      key === undefined ? retriedWithoutKey.has(request.kind) : this.#records.get(key)?.result !== result;
    return hasTimedOut && isUnrecorded && "reason" in result ? { ...result, outcome: "unknown" } : result;
  }

  #applyOnce(request: Request, key: string | undefined): Result {
    if (this.#user === "anonymous") return failure("UNAUTHENTICATED");
    const mayRead = this.#user === "reader" && reads.has(request.kind);
    if (this.#user !== "root" && !mayRead && !openToUsers.has(request.kind)) return failure("PERMISSION_DENIED");
    if (key === undefined) return this.#applyAtomically(request);
    if (key === "" || key.length > 255) return failure("INVALID_ARGUMENT");
    const text = JSON.stringify(request);
    const record = this.#records.get(key) ?? { request: text, result: this.#applyAtomically(request) };
    if (!("reason" in record.result) || record.result.reason !== "UNKNOWN_MACHINE") this.#records.set(key, record);
    return record.request === text ? record.result : failure("INVALID_ARGUMENT");
  }

  #applyAtomically(request: Request): Result {
    const [keys, instances] = [new Map(this.#keys), new Map(this.#instances)];
    try {
      return this.#operations[request.kind](request as never);
    } catch (error) {
      if (!(error instanceof Rejection)) throw error;
      [this.#keys, this.#instances] = [keys, instances];
      return failure(error.message);
    }
  }

  readonly #operations: { readonly [Kind in keyof Inputs]: (input: Inputs[Kind]) => Result } = {
    put: (input) => {
      const found = this.#find(input);
      rejectUnless(input.ifAbsent === undefined || found === undefined, "KEY_EXISTS");
      checkRevision(input, found);
      return { ...this.#put(input), revision: input.idempotencyKey === undefined ? "stored" : "" };
    },
    delete: (input) => this.#delete(input, input),
    deleteState: (input) => this.#delete(input, input),
    execute: (input) => {
      checkRevision(input, this.#find(input));
      const isPlain = input.idempotencyKey === undefined && input.ifRevision === undefined;
      return { ...this.#execute(input), revision: isPlain ? "stored" : "" };
    },
    txn: (txn) => {
      const succeeded = txn.compare.every((comparison) => this.#isSatisfied(comparison));
      return { succeeded, results: (succeeded ? txn.then : txn.else).map((step) => this.#applyStep(step)) };
    },
    get: (input) => {
      const found = this.#find(input);
      return { value: found?.value, version: found?.version ?? 0, revision: found === undefined ? "" : "stored" };
    },
    readState: (input) => {
      const found = this.#find(input);
      return { state: found?.value ?? 0, version: found?.version ?? 0, revision: found === undefined ? "" : "stored" };
    },
    list: ({ prefix, reverse }) => {
      const entries = sortedEntries(this.#keys, prefix).map(([key, { value, version }]) => ({ key, value, version }));
      return { entries: reverse === true ? entries.toReversed() : entries };
    },
    listStates: ({ machine, prefix }) => {
      rejectUnless(machine === counter.name, "UNKNOWN_MACHINE");
      return { states: sortedEntries(this.#instances, prefix).map(([id, { value }]) => ({ id, state: value })) };
    },
    alarms: (input) => {
      this.#find(input);
      return { alarms: [] };
    },
    grantLease: ({ ttlMs }) => {
      checkTtl(ttlMs);
      return { ttlMs };
    },
    keepAlive: ({ lease }) => {
      this.#checkLease(lease);
      return { ttlMs: leaseTtlMs };
    },
    showLease: ({ lease }) => {
      this.#checkLease(lease);
      return { ttlMs: leaseTtlMs, keys: this.#leasedKeys() };
    },
    revokeLease: ({ lease }) => {
      if (lease !== "$lease" || !this.#hasLease) return { revoked: false };
      for (const key of this.#leasedKeys()) this.#keys.delete(key);
      this.#hasLease = false;
      return { revoked: true };
    },
    listLeases: () => ({ isListed: this.#hasLease }),
    lock: ({ value }) => ({ holder: value, released: true }),
    members: () => ({ hasFirst: true }),
  };

  #find(subject: Subject): Entry | undefined {
    if ("key" in subject) {
      rejectUnless(subject.key !== "" && subject.key.length <= 1_024, "INVALID_ARGUMENT");
      return this.#keys.get(subject.key);
    }
    rejectUnless(subject.machine === counter.name, "UNKNOWN_MACHINE");
    return this.#instances.get(subject.id);
  }

  #isSatisfied(comparison: Comparison): boolean {
    const found = this.#find(comparison);
    return "absent" in comparison ? found === undefined : found?.revision === comparison.revision;
  }

  #applyStep(step: Step): Result {
    if ("get" in step) return { value: this.#find(step.get)?.value };
    if ("put" in step) return { created: this.#put(step.put).created };
    return "delete" in step ? this.#delete(step.delete, {}) : { output: this.#execute(step.execute).output };
  }

  #put({ key, value, ttlMs, lease }: Inputs["put"]): { created: boolean; version: number } {
    const version = (this.#find({ key })?.version ?? 0) + 1;
    rejectUnless(value.length <= valueBytesMax, "VALUE_TOO_LARGE");
    rejectUnless(ttlMs === undefined || lease === undefined, "INVALID_ARGUMENT");
    if (ttlMs !== undefined) checkTtl(ttlMs);
    if (lease !== undefined) this.#checkLease(lease);
    const expiry = { ...(ttlMs === undefined ? {} : { ttlMs }), ...(lease === undefined ? {} : { lease }) };
    this.#keys.set(key, { value, version, revision: "written", ...expiry });
    return { created: version === 1, version };
  }

  #delete(subject: { readonly key: string } | Instance, condition: { readonly ifRevision?: string }): Result {
    const found = this.#find(subject);
    if (found !== undefined || !this.#ignoresConditionIfMissing) checkRevision(condition, found);
    return { deleted: Number("key" in subject ? this.#keys.delete(subject.key) : this.#instances.delete(subject.id)) };
  }

  #execute(request: Transition): { output: number; version: number } {
    const found = this.#find(request);
    rejectUnless(request.transition !== "refuse", "REJECTED_BY_TRANSITION");
    rejectUnless(request.transition === "add", "UNKNOWN_TRANSITION");
    const [output, version] = [Number(found?.value ?? 0) + (request.input ?? 0), (found?.version ?? 0) + 1];
    this.#instances.set(request.id, { value: output, version, revision: "written" });
    return { output, version };
  }

  #checkLease(lease: string): void {
    rejectUnless(lease === "$lease" && this.#hasLease, "LEASE_NOT_FOUND");
  }

  #leasedKeys(): readonly string[] {
    return sortedEntries(this.#keys).flatMap(([key, { lease }]) => (lease === undefined ? [] : [key]));
  }
}

function failure(reason: string): Result {
  return { reason, outcome: "not-applied" };
}

function checkRevision({ ifRevision }: { readonly ifRevision?: string }, found: Entry | undefined): void {
  rejectUnless(ifRevision === undefined || ifRevision === found?.revision, "REVISION_MISMATCH");
}

function checkTtl(ttlMs: number): void {
  rejectUnless(ttlMs >= 1_000 && ttlMs <= 24 * 3_600_000, "INVALID_ARGUMENT");
}

function sortedEntries(entries: ReadonlyMap<string, Entry>, prefix = ""): readonly (readonly [string, Entry])[] {
  return [...entries].filter(([key]) => key.startsWith(prefix)).toSorted(([a], [b]) => (a < b ? -1 : 1));
}
