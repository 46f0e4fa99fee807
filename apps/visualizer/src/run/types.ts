import type { Action, Scenario } from "../world/index.ts";

/** A node of the run tree: one action and its parent. Node 0 is the root and has neither. */
export interface Moment {
  /** The index in the run's list of nodes. */
  readonly id: number;
  readonly parent: number | undefined;
  readonly action: Action | undefined;
}

/** A tree of the action sequences explored from one initial state, and a cursor into it. It is immutable plain data. */
export interface Run {
  readonly scenario: Scenario;
  readonly moments: readonly Moment[];
  /** The id of the displayed node. */
  readonly cursor: number;
  /** For each node, the id of the most recently visited child, which "forward" moves to; -1 for a leaf. */
  readonly heads: readonly number[];
}

/** A path from the root of the tree to a leaf. */
export interface Branch {
  readonly leaf: number;
  /** Whether this branch continues from the cursor. */
  readonly isCurrent: boolean;
}
