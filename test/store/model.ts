import type { Register, StoreBatch } from "@quorate/replica";

/** The contents of a store after some batch. */
export interface State {
  readonly sequence: number;
  readonly counter: number;
  readonly registers: ReadonlyMap<string, Register>;
  readonly meta: ReadonlyMap<string, Uint8Array>;
  readonly index: ReadonlyMap<string, string>;
}

export const emptyState: State = { sequence: 0, counter: 0, registers: new Map(), meta: new Map(), index: new Map() };

/** A batch without the count that depends on the state. */
export type Changes = Omit<StoreBatch, "registersTotal">;

export function applyChanges(state: State, { counter, registers, meta, index = [] }: Changes): State {
  return {
    sequence: state.sequence + 1,
    counter,
    registers: applyTo(state.registers, registers),
    meta: applyTo(state.meta, meta),
    index: applyTo(state.index, index),
  };
}

function applyTo<Value>(
  before: ReadonlyMap<string, Value>,
  changes: readonly (readonly [string, Value | undefined])[],
): ReadonlyMap<string, Value> {
  const after = new Map(before);
  for (const [key, value] of changes) {
    if (value === undefined) after.delete(key);
    else after.set(key, value);
  }
  return after;
}

/** The states through which one open store passes. It is in the last acknowledged state, or in a later one. */
export class History {
  readonly #states: State[];
  #acknowledged = 0;

  constructor(first: State) {
    this.#states = [first];
  }

  /** The state after all submitted changes. */
  get latest(): State {
    return this.#states.at(-1)!;
  }

  /** Adds the state that a change produces. Returns the function to call when the store acknowledges it. */
  submit(state: State): () => void {
    const position = this.#states.push(state) - 1;
    return () => {
      this.#acknowledged = Math.max(this.#acknowledged, position);
    };
  }

  /** Returns the states that the store may be in now. */
  possibleStates(): readonly State[] {
    return this.#states.slice(this.#acknowledged);
  }

  /** Call it when a read starts. The result returns the states that the store may have been in since. */
  startRead(): () => readonly State[] {
    const first = this.#acknowledged;
    return () => this.#states.slice(first);
  }
}
