import { type Accepted, type Conflict, type Register, type Slot, accept, prepare } from "./acceptor.ts";
import { type Ballot, compareBallots, maxBallot, sameBallot, zeroBallot } from "./ballot.ts";

// The acceptor's rules for a transaction: one proposal that covers several registers (M1 to M5).

/** What an acceptor stores about a transaction that it accepted, until the transaction is finished (M2). */
export interface TransactionRecord {
  /** The transaction's id. Recovery proposes the same id again at a higher ballot. */
  readonly id: string;
  /** The keys that the transaction reads or writes. The other arrays have one entry per key, in this order. */
  readonly keys: readonly string[];
  /** The ballot of each key. A register has this record while that is its accepted ballot. */
  readonly ballots: readonly Ballot[];
  /** The value on which the proposer built each new one. Undefined once the transaction is marked committed. */
  readonly previous: readonly Uint8Array[] | undefined;
}

/** A request to accept new values for all keys of a transaction, or for none (M1). */
export interface MultiProposal extends TransactionRecord {
  /** The new value of each key. */
  readonly values: readonly Uint8Array[];
  /** The piggybacked prepare for the next round of every key. It must be higher than all `ballots`. */
  readonly next: Ballot;
}

/** A request to mark a chosen transaction as committed (M3). */
export type Commit = Pick<MultiProposal, "id" | "keys" | "ballots" | "next">;

/** The reply to a successful {@link commitAll}. */
export interface Committed {
  readonly kind: "committed";
}

/** The result of a step on several registers. The caller must write them in one batch before it replies (R18). */
export interface MultiStep<Reply> {
  /** The registers after the step, in the order of the slots. Undefined if nothing changed. */
  readonly registers: readonly Register[] | undefined;
  /** The reply to send to the proposer. */
  readonly reply: Reply;
}

/** Promises `ballot` for all registers, or for none (M5). Returns the registers to write. */
export function prepareAll(slots: readonly Slot[], ballot: Ballot): readonly Register[] | Conflict {
  const steps = slots.map((slot) => prepare(slot, ballot));
  return highestConflictIn(steps) ?? steps.map(({ register }) => register as Register);
}

/**
 * Accepts a proposal if every register admits its ballot (M2). If the step changes the registers, the caller must store
 * the proposal's {@link TransactionRecord} in the same batch.
 */
export function acceptAll(
  slots: readonly Slot[],
  { ballots, values, next }: Pick<MultiProposal, "ballots" | "values" | "next">,
): MultiStep<Accepted | Conflict> {
  const isRepeated = (slot: Slot, index: number) => hasAccepted(slot, ballots[index] as Ballot);
  if (slots.some(isRepeated)) {
    // A duplicate changes nothing. It would otherwise restore a record that has been marked committed, or deleted.
    if (!slots.every(isRepeated)) return { registers: undefined, reply: conflictOf(slots) };
    const nextPromised = slots.every(({ register }) => sameBallot(register?.promised ?? zeroBallot, next));
    return { registers: undefined, reply: { kind: "accepted", nextPromised } };
  }
  const steps = slots.map((slot, index) =>
    accept(slot, { ballot: ballots[index] as Ballot, value: values[index] as Uint8Array, next }),
  );
  const conflict = highestConflictIn(steps);
  if (conflict !== undefined) return { registers: undefined, reply: conflict };
  const registers = steps.map(({ register }) => register as Register);
  return { registers, reply: { kind: "accepted", nextPromised: true } };
}

/**
 * Acknowledges a commit if every register still has the proposal's ballot, and no promise above `next` (M3). The caller
 * must then durably mark the record as committed, if it still has it.
 *
 * A higher promise may belong to a recovery that saw the record unmarked, and that would roll the transaction back if
 * its proposer went on to overwrite one of the keys.
 */
export function commitAll(
  slots: readonly Slot[],
  { ballots, next }: Pick<Commit, "ballots" | "next">,
): Committed | Conflict {
  const isUndisturbed = (slot: Slot, index: number) =>
    hasAccepted(slot, ballots[index] as Ballot) && compareBallots(slot.register?.promised ?? zeroBallot, next) <= 0;
  return slots.every(isUndisturbed) ? { kind: "committed" } : conflictOf(slots);
}

function hasAccepted({ register }: Slot, ballot: Ballot): boolean {
  return register !== undefined && sameBallot(register.accepted, ballot);
}

/** Returns the refusal of a request for these registers, with their highest promise. */
export function conflictOf(slots: readonly Slot[]): Conflict {
  const promises = slots.map(({ register, floor }) => register?.promised ?? floor);
  return { kind: "conflict", highest: promises.reduce(maxBallot, zeroBallot) };
}

function highestConflictIn(steps: readonly { readonly reply: { readonly kind: string } }[]): Conflict | undefined {
  let highest: Ballot | undefined;
  for (const { reply } of steps) {
    if (reply.kind === "conflict") highest = maxBallot(highest ?? zeroBallot, (reply as Conflict).highest);
  }
  return highest && { kind: "conflict", highest };
}
