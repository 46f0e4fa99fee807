import type { Configuration } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import type { Ballots } from "./ballots.ts";
import type { Rejection } from "../api/frame.ts";
import type { Observer } from "../api/ports.ts";

/** The objects that report implausible ballot counters and invalid configurations from peers. */
export interface Reporters {
  /** Checks and tracks ballot counters. */
  readonly ballots: Ballots;
  /** Receives the events that report implausible ballots and invalid configurations. */
  readonly observe: Observer;
}

/** Rejects and reports a configuration of `epoch` that is not a successor of the adopted one (R3). */
export function rejectInvalidSuccessor(
  { observe }: Reporters,
  epoch: number,
  adopted: Configuration | undefined,
): Rejection {
  const predecessor =
    adopted === undefined ? "the first configuration received" : `${adopted.id} of epoch ${adopted.epoch}`;
  const detail = `the configuration received for epoch ${epoch} is not a successor of ${predecessor}`;
  observe({ kind: "unfit-link", epoch, detail });
  return { kind: "refused", why: "wrong-epoch", detail };
}

/** Rejects a ballot that is not from the current epoch (R1) or has an implausible counter (R20). */
export function checkBallots(reporters: Reporters, epoch: number, ballots: readonly Ballot[]): Rejection | undefined {
  for (const ballot of ballots) {
    if (ballot.epoch !== epoch) {
      const detail = `the ballot's epoch ${ballot.epoch} does not match the message's epoch ${epoch}`;
      return { kind: "refused", why: "wrong-epoch", detail };
    }
    const rejection = checkBallotCounter(reporters, ballot);
    if (rejection !== undefined) return rejection;
  }
  return undefined;
}

/** Rejects a ballot with an implausibly high counter. Otherwise raises the local counter to the ballot's (R20). */
export function checkBallotCounter({ ballots }: Pick<Reporters, "ballots">, ballot: Ballot): Rejection | undefined {
  if (ballots.observeBallot(ballot)) return undefined;
  return {
    kind: "refused",
    why: "absurd-counter",
    detail: `ballot counter ${ballot.counter} is implausibly high and was rejected`,
  };
}
