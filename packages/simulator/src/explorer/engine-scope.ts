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
