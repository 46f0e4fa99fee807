import type { Action, Scenario } from "../world/index.ts";

/** One action of a run and its parent moment. Moment 0 is the start and has neither. */
export interface Moment {
  /** The index in the run's list of moments. */
  readonly id: number;
  readonly parent: number | undefined;
  readonly action: Action | undefined;
}

/** A tree of the moments explored from one start, and a cursor into it. Immutable plain data. */
export interface Run {
  readonly scenario: Scenario;
  readonly moments: readonly Moment[];
  /** The id of the moment that is shown. */
  readonly cursor: number;
  /** For each moment the id of the child that was visited last, -1 without children: where "forward" leads. */
  readonly heads: readonly number[];
}

/** A path from the root of the tree to a leaf. */
export interface Branch {
  readonly leaf: number;
  /** The last moment on the path that has other children; 0 if there is none. */
  readonly forkedAt: number;
  /** Whether this branch continues from the cursor. */
  readonly isCurrent: boolean;
}
