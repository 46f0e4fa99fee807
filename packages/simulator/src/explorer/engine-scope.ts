/** An acceptor's response to a granted prepare: its last accepted ballot and value, or ballot 0 if there is none. */
export interface EnginePromise {
  readonly ballot: number;
  readonly value: string;
}

/**
 * A Paxos acceptor as two pure functions. A slot is the acceptor's state; it must be plain data, because slots are
 * compared as JSON. A step returns a new slot or its unmodified input.
 */
export interface Engine<Slot> {
  readonly blank: Slot;
  /** Handles a prepare. `promise` is undefined if the acceptor refuses. */
  readonly prepare: (
    slot: Readonly<Slot>,
    ballot: number,
  ) => { readonly slot: Readonly<Slot>; readonly promise: EnginePromise | undefined };
  readonly accept: (
    slot: Readonly<Slot>,
    ballot: number,
    value: string,
  ) => { readonly slot: Readonly<Slot>; readonly isAccepted: boolean };
}

/**
 * A standard proposer. It makes one attempt per ballot, applying `change` to the value with the highest accepted
 * ballot.
 */
export interface EngineClient {
  readonly name: string;
  /** The client's ballots: increasing positive integers that no other client uses. */
  readonly ballots: readonly number[];
  /** Returns the new value. `found` is empty if the register was never written. */
  readonly change: (found: string, ballot: number) => string;
}

/** The state that an engine's invariant can inspect. */
export interface EngineView<Slot> {
  readonly slots: readonly Slot[];
  /** The values accepted by a majority, in the order they were acknowledged to clients. */
  readonly acknowledged: readonly string[];
}

export interface EngineScope<Slot> {
  readonly engine: Engine<Slot>;
  readonly acceptors: number;
  readonly clients: readonly EngineClient[];
  /** Returns a description of the violation, or undefined if the state is valid. */
  readonly invariant: (view: EngineView<Slot>) => string | undefined;
}

/** Throws a TypeError naming the first invalid value in a scope. */
export function checkScope<Slot>({ engine, acceptors, clients }: EngineScope<Slot>): void {
  if (!Number.isSafeInteger(acceptors) || acceptors < 1) {
    throw new TypeError(`acceptors must be an integer of at least 1, got ${acceptors}`);
  }
  checkPlainData(engine.blank, "the blank slot");
  const owners = new Map<number, string>();
  for (const { name, ballots } of clients) {
    let last = 0;
    for (const ballot of ballots) {
      if (!Number.isSafeInteger(ballot) || ballot <= last) {
        throw new TypeError(
          `the ballots of client ${name} must be increasing positive integers, got ${ballot} after ${last}`,
        );
      }
      const owner = owners.get(ballot);
      if (owner !== undefined)
        throw new TypeError(`ballots must be unique, but clients ${owner} and ${name} share ballot ${ballot}`);
      owners.set(ballot, name);
      last = ballot;
    }
  }
}

/** Returns the slot if it is plain data that JSON can represent. Otherwise throws a TypeError naming the value. */
function checkPlainData<Slot>(slot: Slot, what: string): Slot {
  const invalid = findNonPlainValue(slot);
  if (invalid === undefined) return slot;
  throw new TypeError(
    `${what} must contain only strings, finite numbers, booleans, null, arrays and plain objects, got ${invalid}`,
  );
}

/**
 * Validates the result of an engine step. `text` is the JSON of `slot` before the step. Throws a TypeError if the
 * result has the wrong shape or the step mutated `slot`.
 */
export function checkStepResult<Step extends { readonly slot: unknown }>(
  returned: Step,
  name: "prepare" | "accept",
  slot: unknown,
  text: string,
): Step {
  const part = name === "prepare" ? "promise" : "isAccepted";
  if (Object(returned) !== returned || !("slot" in returned && part in returned)) {
    throw new TypeError(`${name} must return { slot, ${part} }, got ${formatValue(returned)}`);
  }
  if (JSON.stringify(slot) !== text) {
    throw new TypeError(`${name} must not mutate its slot, but it changed ${text}; return a new slot instead`);
  }
  checkPlainData(returned.slot, `the slot after ${name === "prepare" ? "a prepare" : "an accept"}`);
  return returned;
}

/** Returns the promise from the result of a prepare. Throws a TypeError if it is malformed. */
export function parsePromise(step: { readonly promise?: unknown }): EnginePromise | undefined {
  const { promise } = step;
  if (promise === undefined) return undefined;
  const { ballot, value } = Object(promise) as Partial<EnginePromise>;
  if (typeof value === "string" && ballot !== undefined && Number.isSafeInteger(ballot) && ballot >= 0) {
    return { ballot, value };
  }
  const right = 'undefined (to refuse) or { ballot, value }, with { ballot: 0, value: "" } if nothing was accepted';
  throw new TypeError(`the promise returned by prepare must be ${right}, got ${formatValue(promise)}`);
}

/** Returns `isAccepted` from the result of an accept. Throws a TypeError if it is not a boolean. */
export function parseIsAccepted(step: { readonly isAccepted?: unknown }): boolean {
  if (typeof step.isAccepted === "boolean") return step.isAccepted;
  throw new TypeError(`isAccepted returned by accept must be a boolean, got ${formatValue(step.isAccepted)}`);
}

/** Returns the result of a scope callback. Throws a TypeError naming the callback if it is not a string. */
export function checkString(returned: unknown, what: string): string {
  if (typeof returned === "string") return returned;
  throw new TypeError(`${what} must return a string, got ${formatValue(returned)}`);
}

function formatValue(value: unknown): string {
  if (typeof value === "function" || value instanceof Promise) return `a ${value.constructor.name}`;
  return typeof value === "bigint" ? `${value}n` : (JSON.stringify(value) ?? typeof value);
}

/** Describes the first nested value that is not plain data. */
function findNonPlainValue(value: unknown): string | undefined {
  if (value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value))
    return undefined;
  if (typeof value !== "object") return typeof value === "number" ? `${value}` : `a value of type ${typeof value}`;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = Array.isArray(value) || prototype === Object.prototype || prototype === null;
  if (!isPlain) return `a ${value.constructor.name}`;
  for (const part of Object.values(value) as unknown[]) {
    // An undefined property is equivalent to a missing one.
    const invalid = part === undefined && !Array.isArray(value) ? undefined : findNonPlainValue(part);
    if (invalid !== undefined) return invalid;
  }
  return undefined;
}
