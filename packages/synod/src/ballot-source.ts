import { type Ballot, absurdJump, counterLimit } from "./ballot.ts";
import type { ProposerId } from "./ids.ts";

/** The ballot generator of one process. Client rounds, configuration rounds and catch-up must all share it (R15). */
export interface BallotSource {
  /** The id of this process. */
  readonly proposer: ProposerId;
  /** The highest counter generated or observed so far. */
  readonly counter: number;
}

/**
 * Returns the updated source and a new, unique ballot. The caller must replace the old source with the returned one.
 */
export function drawBallot(source: BallotSource, epoch: number): readonly [BallotSource, Ballot] {
  const counter = source.counter + 1;
  if (counter > counterLimit)
    throw new Error(`ballot counter ${counter} exceeds the limit of ${counterLimit} (rule R20)`);
  return [
    { proposer: source.proposer, counter },
    { epoch, counter, proposer: source.proposer },
  ];
}

/**
 * Returns whether a received ballot counter is implausibly high, compared with the `highest` counter seen in any
 * register, floor or conflict (R20). The caller must reject and report such a counter instead of adopting it.
 */
export function isAbsurdCounter(highest: number, counter: number): boolean {
  return counter > counterLimit - absurdJump || counter > highest + absurdJump;
}

/** Returns a source whose next ballot has a counter above `counter`. The source's counter never decreases. */
export function observeCounter(source: BallotSource, counter: number): BallotSource {
  return counter > source.counter ? { proposer: source.proposer, counter } : source;
}
