import { assert } from "./assert.ts";
import type { ProposerId } from "./ids.ts";

/**
 * A Paxos ballot number, ordered by epoch, then counter, then proposer (R1). Every ballot of a later configuration is
 * therefore higher than every ballot of an earlier one.
 */
export interface Ballot {
  /** The epoch of the configuration in which the ballot was generated. */
  readonly epoch: number;
  /** Orders ballots within an epoch. */
  readonly counter: number;
  /** The process that generated the ballot. It breaks ties between equal counters. */
  readonly proposer: ProposerId;
}

/** The ballot below all real ballots. It means "nothing promised" or "nothing accepted". */
export const zeroBallot: Ballot = { epoch: 0, counter: 0, proposer: "" as ProposerId };

/** The maximum ballot counter, well below 2^53, where JavaScript integers lose precision (R20). */
export const counterLimit: number = 2 ** 52;

/** A counter that exceeds the highest one seen by more than this is treated as corrupt (R20). */
export const absurdJump: number = 2 ** 44;

/** Returns a negative number if `a` is lower than `b`, zero if they are equal, and a positive number otherwise. */
export function compareBallots(a: Ballot, b: Ballot): number {
  if (a.epoch !== b.epoch) return a.epoch - b.epoch;
  if (a.counter !== b.counter) return a.counter - b.counter;
  if (a.proposer === b.proposer) return 0;
  // Compare code units, not by locale: every process must order proposers identically.
  return a.proposer < b.proposer ? -1 : 1;
}

/** Returns whether two ballots are equal. */
export function sameBallot(a: Ballot, b: Ballot): boolean {
  return compareBallots(a, b) === 0;
}

/** Returns the higher of two ballots. */
export function maxBallot(a: Ballot, b: Ballot): Ballot {
  return compareBallots(a, b) >= 0 ? a : b;
}

/** Returns whether a ballot is {@link zeroBallot}. */
export function isZeroBallot(ballot: Ballot): boolean {
  return compareBallots(ballot, zeroBallot) === 0;
}

/**
 * Returns `ballot` with its counter reduced by one. For an operation first proposed at `ballot`, this is a strict lower
 * bound on the ballots of all rounds that carry it (R17).
 */
export function ballotBefore(ballot: Ballot): Ballot {
  assert(ballot.counter > 0, "ballot counter must be positive");
  return { epoch: ballot.epoch, counter: ballot.counter - 1, proposer: ballot.proposer };
}

/** Formats a ballot as `epoch.counter.proposer`, the form used in logs and revisions. */
export function formatBallot(ballot: Ballot): string {
  return `${ballot.epoch}.${ballot.counter}.${ballot.proposer}`;
}

/**
 * Returns whether a ballot's epoch and counter are non-negative integers within their limits (R20). Decoders use it to
 * validate input.
 */
export function isBallot(ballot: Ballot): boolean {
  return isCount(ballot.epoch) && isCount(ballot.counter) && ballot.counter <= counterLimit;
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}
