import type { Current } from "../api/change.ts";
import { type Envelope, currentOf } from "../content/envelope.ts";
import { type Finish, type Hold, type Note, type Position, type Write, marksOf } from "../content/marks.ts";
import type { Intervention } from "../operations/operation.ts";

/** The steps of a transaction (R23). Each is a pure function that changes one register. */

/** A register that a transaction has locked. */
export interface Locked {
  readonly current: Current | undefined;
  /** The position of the operation that took the lock. */
  readonly position: Position;
}

/** The result of an attempt to lock a register. */
export type Holding =
  | ({ readonly kind: "held" } & Locked)
  | { readonly kind: "refused"; readonly hold: Hold }
  /** The primary key still has the commit record of another transaction. */
  | { readonly kind: "noted"; readonly note: Note };

/**
 * Locks a register, unless another transaction has locked it. `isPrimary` is true for the transaction's primary key.
 */
export function holdFor(hold: Hold, isHome: boolean): Intervention<Holding> {
  return (envelope, position) => {
    const { marks } = envelope;
    if (marks?.hold !== undefined) return { kind: "keep", output: { kind: "refused", hold: marks.hold } };
    const note = marks?.note;
    if (isHome && note !== undefined) return { kind: "keep", output: { kind: "noted", note } };
    return {
      kind: "mark",
      marks: marksOf(hold, note),
      output: { kind: "held", current: currentOf(envelope), position },
    };
  };
}

/**
 * Commits a transaction if it still has the lock on its primary key. Applies `write` to that key, and stores a commit
 * record with the updates of the other keys.
 */
export function decide(
  transaction: string,
  write: Write | undefined,
  rest: readonly Finish[] | undefined,
): Intervention<"decided" | "lost"> {
  return (envelope) => {
    if (!isHeldBy(envelope, transaction)) return { kind: "keep", output: "lost" };
    const note = rest && { transaction, rest };
    return { kind: "mark", marks: marksOf(undefined, note), write, output: "decided" };
  };
}

/** The status of a transaction, according to its primary key. */
export type Fate =
  /** The lock on the primary key was just removed, so the transaction can never commit. */
  | { readonly kind: "aborted" }
  | { readonly kind: "decided"; readonly note: Note }
  /** The transaction was aborted earlier, or has committed and finished. */
  | { readonly kind: "over" };

/** Reads a transaction's status from its primary key, and aborts the transaction if it has not committed. */
export function end(transaction: string): Intervention<Fate> {
  return (envelope) => {
    const note = envelope.marks?.note;
    if (isHeldBy(envelope, transaction)) {
      return { kind: "mark", marks: marksOf(undefined, note), output: { kind: "aborted" } };
    }
    const isDecided = note?.transaction === transaction;
    return { kind: "keep", output: isDecided ? { kind: "decided", note } : { kind: "over" } };
  };
}

/** Unlocks a secondary key and applies `write`, if any. Outputs false if the lock was already released. */
export function finish(transaction: string, write: Write | undefined): Intervention<boolean> {
  return (envelope) => {
    if (!isHeldBy(envelope, transaction)) return { kind: "keep", output: false };
    return { kind: "mark", marks: marksOf(undefined, envelope.marks?.note), write, output: true };
  };
}

/** Removes a transaction's commit record. All secondary keys must have been updated first. */
export function dropNote(transaction: string): Intervention<undefined> {
  return ({ marks }) => {
    if (marks?.note?.transaction !== transaction) return { kind: "keep", output: undefined };
    return { kind: "mark", marks: marksOf(marks.hold, undefined), output: undefined };
  };
}

function isHeldBy({ marks }: Envelope, transaction: string): boolean {
  return marks?.hold?.transaction === transaction;
}
