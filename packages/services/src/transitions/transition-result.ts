import type { Rejection, TransitionRun } from "@quorate/machine";

/** What a transition answers: its output as a JSON text, or why there is none. */
export type Ran = { readonly kind: "applied"; readonly output: string } | Rejection | Conviction | Outdated;

/** A newer version of the machine wrote the state: this one leaves it alone (R30). */
export interface Outdated {
  readonly kind: "rejected";
  readonly message: string;
  readonly isOutdated: true;
}

export function outdated(written: number, here: number): Outdated {
  const message = `version ${written} of the machine wrote this state, and this node runs version ${here}`;
  return { kind: "rejected", message, isOutdated: true };
}

/** What transitions begin with: a JSON text, undefined for the initial state, and the version of the machine that wrote it. */
export interface Start {
  readonly state: string | undefined;
  readonly version: number;
}

/** What came of a transition. `isFinal`: it was stopped, and is not tried on another state either. */
export type Ruling = TransitionRun | Conviction;

/**
 * `isLate`: its turn did not come in time, and nothing is wrong with it as far as is known. `isUntried`: whatever may be wrong,
 * this time it was not seen whether it ends.
 */
export type Conviction = Rejection & { readonly isFinal: true; readonly isLate: boolean; readonly isUntried: boolean };
