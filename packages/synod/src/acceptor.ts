import { assert } from "./assert.ts";
import { type Ballot, compareBallots, isZeroBallot, maxBallot, sameBallot, zeroBallot } from "./ballot.ts";

/** An acceptor's durable state for one register. A register with neither a promise nor a value need not be stored. */
export interface Register {
  /** The highest ballot promised. It never decreases. */
  readonly promised: Ballot;
  /** The ballot of the accepted value, or the zero ballot if there is none. */
  readonly accepted: Ballot;
  /** The accepted value. Undefined if and only if `accepted` is the zero ballot. */
  readonly value: Uint8Array | undefined;
}

/** The input to the acceptor's rules: a register and the store's promise floor. */
export interface Slot {
  /** The stored register, or undefined if there is none. */
  readonly register: Register | undefined;
  /** The implied promise of every absent register. It preserves the promises of removed registers (R14). */
  readonly floor: Ballot;
}

/** What a promise reports about the record of the transaction that wrote a register (M5). */
export interface RecordSummary {
  /** The transaction's id. */
  readonly id: string;
  /** All keys of the transaction. */
  readonly keys: readonly string[];
  /** Whether the acceptor has marked the transaction as committed. */
  readonly isCommitted: boolean;
}

/** The reply to a successful prepare. */
export interface Promised {
  readonly kind: "promised";
  /** The ballot of the last accepted value, or the zero ballot if there is none. */
  readonly accepted: Ballot;
  /** The last accepted value, if any. */
  readonly value: Uint8Array | undefined;
  /** The store's promise floor. The proposer needs it to detect duplicate operations on absent registers (R17). */
  readonly floor: Ballot;
  /** Present if the register has a transaction record. The caller of {@link prepare} adds it. */
  readonly record?: RecordSummary | undefined;
}

/** The reply to a successful accept. */
export interface Accepted {
  readonly kind: "accepted";
  /**
   * Whether the acceptor also promised the piggybacked `next` ballot. The proposer may rely on that promise only if a
   * quorum confirms it.
   */
  readonly nextPromised: boolean;
}

/** The reply to a prepare or accept whose ballot is too low. */
export interface Conflict {
  readonly kind: "conflict";
  /** The highest ballot that the acceptor has promised or accepted. */
  readonly highest: Ballot;
}

/** The reply to {@link collect} when the register has been removed, by this request or an earlier duplicate. */
export interface Collected {
  readonly kind: "collected";
}

/**
 * The reply to {@link collect} when the register was not removed, because it has another promise, or no value.
 */
export interface Kept {
  readonly kind: "kept";
}

/** The result of an acceptor step. The caller must make `register` durable before it sends `reply` (R18). */
export interface AcceptorStep<Reply> {
  /** The register after the step. */
  readonly register: Register | undefined;
  /** Whether the register changed and must be written. */
  readonly changed: boolean;
  /** The reply to send to the proposer. */
  readonly reply: Reply;
}

/**
 * Handles a prepare request (CASPaxos section 2.2, phase one): promises `ballot` if it is higher than every ballot
 * seen.
 */
export function prepare(slot: Slot, ballot: Ballot): AcceptorStep<Promised | Conflict> {
  const highest = highestBallotOf(slot);
  // An equal ballot is rejected too: each promise is given once, so a ballot never has two owners.
  if (compareBallots(ballot, highest) <= 0) return refuse(slot, highest);
  const { accepted, value } = slot.register ?? emptyRegister;
  return {
    register: { promised: ballot, accepted, value },
    changed: true,
    reply: { kind: "promised", accepted, value, floor: slot.floor },
  };
}

/**
 * Handles an accept request (CASPaxos section 2.2, phase two). `next` piggybacks the prepare for the next round; it
 * must be greater than `ballot` and have the same epoch and proposer.
 */
export function accept(
  slot: Slot,
  { ballot, value, next }: { readonly ballot: Ballot; readonly value: Uint8Array; readonly next: Ballot | undefined },
): AcceptorStep<Accepted | Conflict> {
  const { register } = slot;
  // Accepting the same ballot and value again is idempotent, because the first reply may have been lost.
  const repetition =
    register !== undefined && sameBallot(register.accepted, ballot) && sameBytes(register.value, value);
  if (!repetition && !mayAccept(slot, ballot)) return refuse(slot, highestBallotOf(slot));
  const promised = maxBallot(register?.promised ?? zeroBallot, ballot);
  // A duplicate promises `next` as the first delivery did, but never lowers a later promise.
  const nextPromised = next !== undefined && compareBallots(next, promised) >= 0;
  const after: Register = { promised: nextPromised ? next : promised, accepted: ballot, value };
  const changed = !repetition || !sameBallot(after.promised, register.promised);
  return { register: changed ? after : register, changed, reply: nextPromised ? acceptedAndPromised : accepted };
}

// Replies are immutable, and a proposer evaluates identical ones only once.
const accepted: Accepted = { kind: "accepted", nextPromised: false };
const acceptedAndPromised: Accepted = { kind: "accepted", nextPromised: true };

/**
 * Stores a value regardless of promises, unless the register has already accepted this ballot or a higher one. It never
 * lowers a promise. Use it only for a value that no round of its epoch can supersede, such as a configuration known to
 * be chosen at `ballot` (R3).
 */
export function installChosen(
  slot: Slot,
  { ballot, value }: { readonly ballot: Ballot; readonly value: Uint8Array },
): { readonly register: Register; readonly changed: boolean } {
  // An absent register inherits the promise floor.
  const register = slot.register ?? { ...emptyRegister, promised: slot.floor };
  if (compareBallots(ballot, register.accepted) <= 0) return { register, changed: false };
  return { register: { promised: maxBallot(register.promised, ballot), accepted: ballot, value }, changed: true };
}

/** The result of {@link fill}. */
export interface FillStep {
  /** The register after the step. */
  readonly register: Register | undefined;
  /** Whether the register changed and must be written. */
  readonly changed: boolean;
  /** Whether the register now holds the copied ballot or a higher one. */
  readonly filled: boolean;
}

/**
 * Copies a value that another store accepted at `ballot` into a store whose current epoch is `epoch` (R7). A value from
 * an older epoch bypasses the register's promise and the store's promise floor, because nothing can be chosen in that
 * epoch any more. A value from the current epoch is handled as a normal accept, because a promise may belong to a round
 * that never saw it. No promise is lowered.
 */
export function fill(
  slot: Slot,
  { ballot, value }: { readonly ballot: Ballot; readonly value: Uint8Array },
  epoch: number,
): FillStep {
  assert(ballot.epoch <= epoch, "a copied ballot must not be from a later epoch");
  if (ballot.epoch < epoch) return { ...installChosen(slot, { ballot, value }), filled: true };
  const { register, changed, reply } = accept(slot, { ballot, value, next: undefined });
  return { register, changed, filled: reply.kind === "accepted" };
}

/** The result of an attempt to remove a register. */
export interface RemovalStep {
  /** The register after the step, or undefined if it is absent. */
  readonly register: Register | undefined;
  /**
   * The new promise floor, which covers the removed register's promise. It must be written in the same batch as the
   * removal.
   */
  readonly floor: Ballot;
  /** Whether this step removed the register. */
  readonly removed: boolean;
}

/**
 * Garbage-collects a tombstone (R14, step b): removes a register whose promise is still `ballot`. The caller must ensure
 * that every member has reported the same tombstone with that promise, or has accepted it at that ballot. Idempotent: a
 * duplicate request also gets the reply `collected`.
 */
export function collect(slot: Slot, ballot: Ballot): RemovalStep & { readonly reply: Collected | Kept } {
  const { register, floor } = slot;
  if (register === undefined) {
    const done = compareBallots(floor, ballot) >= 0;
    return { register, floor, removed: false, reply: { kind: done ? "collected" : "kept" } };
  }
  // Compare ballots, never values: a newer tombstone may look identical but not be on every store yet. Removing the
  // register would also lose a later promise.
  const settled = sameBallot(register.promised, ballot) && !isAbsent(register);
  if (!settled) return { register, floor, removed: false, reply: { kind: "kept" } };
  return { register: undefined, floor: maxBallot(floor, ballot), removed: true, reply: { kind: "collected" } };
}

/**
 * Removes a register that holds only a promise, and raises the floor to cover it (R14). Other registers are unchanged.
 */
export function dropPromise({ register, floor }: Slot): RemovalStep {
  if (register === undefined || !isAbsent(register)) return { register, floor, removed: false };
  return { register: undefined, floor: maxBallot(floor, register.promised), removed: true };
}

/** Returns whether a register has no accepted value. It may still hold a promise. */
export function isAbsent(register: Register | undefined): boolean {
  return register === undefined || isZeroBallot(register.accepted);
}

const emptyRegister: Register = { promised: zeroBallot, accepted: zeroBallot, value: undefined };

function highestBallotOf({ register, floor }: Slot): Ballot {
  // The store's promise floor applies only to absent registers; an existing register has its own promise.
  return register === undefined ? floor : maxBallot(register.promised, register.accepted);
}

function mayAccept({ register, floor }: Slot, ballot: Ballot): boolean {
  if (register === undefined) return compareBallots(ballot, floor) > 0;
  return compareBallots(ballot, register.promised) >= 0 && compareBallots(ballot, register.accepted) > 0;
}

function refuse(slot: Slot, highest: Ballot): AcceptorStep<Conflict> {
  return { register: slot.register, changed: false, reply: { kind: "conflict", highest } };
}

function sameBytes(a: Uint8Array | undefined, b: Uint8Array): boolean {
  return a !== undefined && a.length === b.length && a.every((byte, index) => byte === b[index]);
}
