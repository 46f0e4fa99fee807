import type { Rejection } from "@quorate/machine";
import type { Conviction } from "../../../../apps/node/src/sandbox/runner.ts";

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
