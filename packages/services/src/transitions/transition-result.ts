import type { Rejection, TransitionRun } from "@quorate/machine";

/** The result of a transition: its output as JSON, or the reason that it was not applied. */
export type Ran = { readonly kind: "applied"; readonly output: string } | Rejection | RunnerRejection | Outdated;

/** A newer version of the machine wrote the state, so this version must not change it (R30). */
export interface Outdated {
  readonly kind: "rejected";
  readonly message: string;
  readonly isOutdated: true;
}

export function outdated(written: number, here: number): Outdated {
  const message = `the state was written by version ${written} of the machine, but this node runs version ${here}`;
  return { kind: "rejected", message, isOutdated: true };
}

/**
 * The input state of a transition as JSON, or undefined for the initial state, and the machine version that wrote it.
 */
export interface Start {
  readonly state: string | undefined;
  readonly version: number;
}

/** The result of a transition in a runner. With `isFinal` it was killed, and is not retried on another state. */
export type RunnerResult = TransitionRun | RunnerRejection;

/**
 * A transition that the runner killed or did not run. `isLate`: it timed out in the queue, through no fault of its own.
 * `isUntried`: this attempt did not show whether it terminates.
 */
export type RunnerRejection = Rejection & {
  readonly isFinal: true;
  readonly isLate: boolean;
  readonly isUntried: boolean;
};
