import type { Conflict, Slot } from "./acceptor.ts";
import { type Ballot, compareBallots, sameBallot, zeroBallot } from "./ballot.ts";
import type { StoreId } from "./ids.ts";
import { conflictOf } from "./multi-acceptor.ts";
import type { Quorum } from "./quorum.ts";
import type { Report } from "./round.ts";

// A conditional accept: the proposer has only its own store's promise, and the receiver supplies the second (R50).

/** What the proposer's own store reported when it alone promised a key. */
export interface Condition {
  /** The ballot of the value that the proposer built on, or the zero ballot if there was none. */
  readonly base: Ballot;
  /** Whether that value had a committed record, so that only a second mark shows its transaction finished (M16). */
  readonly needsMark: boolean;
}

/** The receiver's state of one key of a conditional accept. */
export interface ConditionalSlot extends Slot, Pick<Report, "record"> {
  /** The ballot that is proposed for the key. */
  readonly ballot: Ballot;
  /** Undefined if a quorum has promised the ballot. */
  readonly condition: Condition | undefined;
}

/** Whether `self` and any other voter form a quorum. A joint configuration never qualifies. */
export function allowsConditionalAccepts({ groups }: Quorum, self: StoreId): boolean {
  const [voters = []] = groups;
  return groups.length === 1 && voters.includes(self) && voters.length >= 2 && voters.length <= 3;
}

/**
 * Returns the condition under which a proposer may build on the report of its own store's promise. Undefined if the
 * value has an unmarked record, because only a quorum can decide that transaction (M5).
 */
export function conditionOf({ accepted, record }: Report): Condition | undefined {
  return record?.isCommitted === false ? undefined : { base: accepted, needsMark: record !== undefined };
}

/**
 * Returns a conflict unless a prepare phase on the proposer's store and this one would have built on the proposer's
 * value of every key. Otherwise the caller handles the request as an ordinary accept, in the same step.
 */
export function checkConditions(slots: readonly ConditionalSlot[]): Conflict | undefined {
  return slots.every(meetsCondition) ? undefined : conflictOf(slots);
}

function meetsCondition({ register, record, ballot, condition }: ConditionalSlot): boolean {
  const accepted = register?.accepted ?? zeroBallot;
  // A duplicate gets the same reply as the original.
  if (condition === undefined || sameBallot(accepted, ballot)) return true;
  const order = compareBallots(accepted, condition.base);
  return condition.needsMark ? order === 0 && record?.isCommitted !== false : order <= 0;
}
