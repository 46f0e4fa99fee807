import type { Operation } from "./operation.ts";

/** One step of a linearization. */
export interface Placed<State, Input, Output> {
  /** The operation that is linearized at this step. */
  readonly operation: Operation<Input, Output>;
  /** The object's state after the operation. */
  readonly state: State;
}

/** Evidence that the history of one object is not linearizable. */
export interface Violation<State, Input, Output> {
  readonly kind: "violation";
  /** The model's name. */
  readonly model: string;
  /** The object's key, if it has one. */
  readonly key: string | undefined;
  /**
   * A minimal counterexample, ordered by call time. These operations cannot be linearized even if all others are
   * treated as unknown, and none of them can be treated as unknown too. They are also a violation on their own.
   */
  readonly part: readonly Operation<Input, Output>[];
  /** False if shrinking reached its step limit, so that `part` may not be minimal. */
  readonly isMinimal: boolean;
  /** The operation in `part` that cannot be linearized after any order of the earlier operations. */
  readonly stuck: Operation<Input, Output>;
  /** Up to 16 states that the object could have had when `stuck` was tried. */
  readonly states: readonly State[];
  /**
   * The shortest prefix of the object's history that is not linearizable: all operations called before `stuck`
   * returned.
   */
  readonly history: readonly Operation<Input, Output>[];
  /** The longest valid order found for the operations of that prefix. */
  readonly order: readonly Placed<State, Input, Output>[];
}

/** The result of a linearizability check. `steps` is the total number of model steps evaluated. */
export type Verdict<State, Input, Output> =
  | {
      readonly kind: "linearizable";
      /** The number of operations that were linearized, excluding those that were not applied. */
      readonly operations: number;
      readonly objects: number;
      readonly steps: number;
    }
  | Violation<State, Input, Output>
  | { readonly kind: "undecided"; readonly key: string | undefined; readonly reason: string; readonly steps: number };
