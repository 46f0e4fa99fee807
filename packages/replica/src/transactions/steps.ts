import type { Current } from "../api/change.ts";
import { type Envelope, currentOf } from "../encoding/envelope.ts";
import {
  type SecondaryUpdate,
  type Lock,
  type CommitRecord,
  type Position,
  type Write,
  transactionStateOf,
} from "../encoding/transaction-state.ts";
import type { TransactionStep } from "../operations/operation.ts";

/** The steps of a transaction (R23). Each is a pure function that changes one register. */

/** A register that a transaction has locked. */
export interface Locked {
  readonly current: Current | undefined;
  /** The position of the operation that took the lock. */
  readonly position: Position;
}

/** The result of an attempt to lock a register. */
export type LockResult =
  | ({ readonly kind: "held" } & Locked)
  | { readonly kind: "refused"; readonly lock: Lock }
  /** The primary key still has the commit record of another transaction. */
  | { readonly kind: "noted"; readonly commitRecord: CommitRecord };

/**
 * Locks a register, unless another transaction has locked it. `isPrimary` is true for the transaction's primary key.
 */
export function lockStep(lock: Lock, isPrimary: boolean): TransactionStep<LockResult> {
  return (envelope, position) => {
    const { transactionState } = envelope;
    if (transactionState?.lock !== undefined)
      return { kind: "keep", output: { kind: "refused", lock: transactionState.lock } };
    const commitRecord = transactionState?.commitRecord;
    if (isPrimary && commitRecord !== undefined) return { kind: "keep", output: { kind: "noted", commitRecord } };
    return {
      kind: "mark",
      transactionState: transactionStateOf(lock, commitRecord),
      output: { kind: "held", current: currentOf(envelope), position },
    };
  };
}

/**
 * Commits a transaction if it still has the lock on its primary key. Applies `write` to that key, and stores a commit
 * record with the updates of the other keys.
 */
export function commitStep(
  transaction: string,
  write: Write | undefined,
  secondaryUpdates: readonly SecondaryUpdate[] | undefined,
): TransactionStep<"decided" | "lost"> {
  return (envelope) => {
    if (!isLockedBy(envelope, transaction)) return { kind: "keep", output: "lost" };
    const commitRecord = secondaryUpdates && { transaction, secondaryUpdates };
    return { kind: "mark", transactionState: transactionStateOf(undefined, commitRecord), write, output: "decided" };
  };
}

/** The status of a transaction, according to its primary key. */
export type TransactionStatus =
  /** The lock on the primary key was just removed, so the transaction can never commit. */
  | { readonly kind: "aborted" }
  | { readonly kind: "decided"; readonly commitRecord: CommitRecord }
  /** The transaction was aborted earlier, or has committed and finished. */
  | { readonly kind: "over" };

/** Reads a transaction's status from its primary key, and aborts the transaction if it has not committed. */
export function abortUnlessCommitted(transaction: string): TransactionStep<TransactionStatus> {
  return (envelope) => {
    const commitRecord = envelope.transactionState?.commitRecord;
    if (isLockedBy(envelope, transaction)) {
      return { kind: "mark", transactionState: withoutLock(envelope), output: { kind: "aborted" } };
    }
    const isCommitted = commitRecord?.transaction === transaction;
    return { kind: "keep", output: isCommitted ? { kind: "decided", commitRecord } : { kind: "over" } };
  };
}

/** Unlocks a secondary key and applies `write`, if any. Outputs false if the lock was already released. */
export function unlockStep(transaction: string, write: Write | undefined): TransactionStep<boolean> {
  return (envelope) => {
    if (!isLockedBy(envelope, transaction)) return { kind: "keep", output: false };
    return { kind: "mark", transactionState: withoutLock(envelope), write, output: true };
  };
}

/** Removes a transaction's commit record. All secondary keys must have been updated first. */
export function removeCommitRecord(transaction: string): TransactionStep<undefined> {
  return ({ transactionState }) => {
    if (transactionState?.commitRecord?.transaction !== transaction) return { kind: "keep", output: undefined };
    return { kind: "mark", transactionState: transactionStateOf(transactionState.lock, undefined), output: undefined };
  };
}

function withoutLock({ transactionState }: Envelope): Envelope["transactionState"] {
  return transactionStateOf(undefined, transactionState?.commitRecord);
}

function isLockedBy({ transactionState }: Envelope, transaction: string): boolean {
  return transactionState?.lock?.transaction === transaction;
}
