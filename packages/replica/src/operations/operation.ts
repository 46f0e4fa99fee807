import { type Ballot, type ProposerId, ballotBefore, sameBallot } from "@quorate/synod";
import type { Applied, Change, Decision } from "../api/change.ts";
import type { Hold, Marks, Position, Write } from "../content/marks.ts";
import { type Envelope, absentEnvelope, currentOf, presenceOf, recorded, revisionOf } from "../content/envelope.ts";
import { Unready } from "../api/unready.ts";

/** A round that carried an operation. */
export interface Attempt {
  /** The round's ballot. */
  readonly ballot: Ballot;
  /** The operation's result if that round applied it. */
  readonly answer: Applied<unknown>;
}

/**
 * The history of an operation that may already have been applied (R17). Such an operation is in doubt, and has a unique
 * number.
 */
export type Doubt =
  /** The operation is not in doubt: no accept that would apply it has been sent. */
  | undefined
  | {
      readonly number: number;
      readonly birth: Ballot;
      readonly attempts: readonly Attempt[];
      /** Whether the operation was forwarded. If so, a delayed duplicate may start a round at any time. */
      readonly hasTravelled: boolean;
    };

/** A transaction's operation on one register. Unlike a change, it can read and write locks and commit records (R23). */
export type Intervention<Output> = (envelope: Envelope, position: Position) => Marking<Output> | Kept<Output>;

/** A {@link TransactionStep} that can also delay its round. */
export type WaitingIntervention<Output> = (
  envelope: Envelope,
  position: Position,
) => Marking<Output> | Kept<Output> | TransactionUnready;

/**
 * The placeholder of a {@link WaitingTransactionStep}. Its wait is reported as a transaction's, not as machine code.
 */
export class TransactionUnready extends Unready {}

/** The result of a {@link TransactionStep} that modifies the register. */
export interface Marking<Output> {
  readonly kind: "mark";
  /** The register's new lock and commit record, or undefined for neither. */
  readonly marks: Marks | undefined;
  /** The new content, if it changes. */
  readonly write?: Write | undefined;
  /** The value returned to the caller. */
  readonly output: Output;
}

/** The result of a {@link TransactionStep} that leaves the register unchanged. */
interface Kept<Output> {
  readonly kind: "keep";
  /** The value returned to the caller. */
  readonly output: Output;
}

/** The result of an operation on a register that a transaction has locked. Nothing was read or changed. */
export class HeldBy {
  readonly hold: Hold;

  constructor(hold: Hold) {
    this.hold = hold;
  }
}

/** An operation that waits to be applied by {@link applyOperations}. */
export interface Pending {
  /** The change to apply. */
  readonly change: Change<unknown>;
  /** If present, runs instead of `change`. Used by transactions. */
  readonly intervention?: WaitingIntervention<unknown> | undefined;
  /** The earlier rounds that may have applied the operation. */
  readonly doubt: Doubt;
}

/** The result of one operation, if its round is chosen. */
export type Step =
  | { readonly kind: "answer"; readonly answer: Applied<unknown>; readonly doubt: Doubt }
  /**
   * Duplicate detection is inconclusive (R17), so the outcome is unknown and the operation is not retried. If
   * `appliedAt` is set, it was applied at that ballot, and the node that applied it may still send the result.
   */
  | { readonly kind: "unknown"; readonly appliedAt?: Ballot };

/** The result of {@link applyOperations}. */
export interface ChainResult {
  /** The register's value after the operations. */
  readonly envelope: Envelope;
  /** Whether the register's content or its duplicate-detection state changed. */
  readonly changed: boolean;
  /** The result of each operation, in order, up to the first pending change. */
  readonly steps: readonly Step[];
  /** The placeholder of the first pending change, if any. */
  readonly unready: Unready | undefined;
  /** The highest operation number assigned. */
  readonly lastNumber: number;
}

/** The state of the round in which {@link applyOperations} runs. */
export interface ChainInput {
  /** The value that the prepare phase found, or undefined if the register is absent. */
  readonly envelope: Envelope | undefined;
  /** The highest promise floor in the round's promises. It is used for absent registers (R17). */
  readonly floor: Ballot;
  /** The round's ballot. */
  readonly ballot: Ballot;
  /** The process that submitted the operations. */
  readonly origin: ProposerId;
  /** The highest operation number assigned so far. */
  readonly lastNumber: number;
}

/**
 * Applies pending operations in order to the value that a round found. Operations in doubt must come first, ordered by
 * number; each runs again only if it has not been applied (R17). The function is pure: nothing takes effect until the
 * round is chosen.
 */
export function applyChain(operations: readonly Pending[], input: ChainInput): ChainResult {
  const { ballot, origin } = input;
  const found = input.envelope ?? absentEnvelope({ floor: input.floor, epoch: ballot.epoch });
  let envelope = found;
  let lastNumber = input.lastNumber;
  const apply = (operation: Pending, index: number): Step | Unready => {
    const { doubt } = operation;
    if (doubt !== undefined) {
      const presence = presenceOf({ origin, number: doubt.number, birth: doubt.birth }, found);
      if (presence.kind === "unknown") return { kind: "unknown" };
      if (presence.kind === "in") {
        const attempt = doubt.attempts.find((each) => sameBallot(each.ballot, presence.ballot));
        // The operation was applied, but this process does not have that round's result.
        if (attempt === undefined) return { kind: "unknown", appliedAt: presence.ballot };
        return { kind: "answer", answer: attempt.answer, doubt: carried(doubt, ballot, attempt.answer) };
      }
    }
    const decision = decide(operation, envelope, ballot, index);
    if (decision instanceof Unready) return decision;
    if (decision.kind === "keep") {
      // Record the number, or a delayed duplicate of the forwarded operation could still change the register.
      if (doubt?.hasTravelled === true) envelope = recorded(envelope, { origin, number: doubt.number, ballot });
      const answer = answerOf(envelope, decision.output);
      // A no-op stays in doubt, because a later operation in this round may record a number that covers it.
      return { kind: "answer", answer, doubt: doubt && carried(doubt, ballot, answer) };
    }
    const number = doubt?.number ?? ++lastNumber;
    envelope =
      decision.kind === "mark"
        ? marked(envelope, decision, ballot, index)
        : changedBy(envelope, decision.kind === "write" ? decision : undefined, ballot, index);
    envelope = recorded(envelope, { origin, number, ballot });
    const answer = answerOf(envelope, decision.output);
    const before = doubt ?? { number, birth: ballotBefore(ballot), attempts: [], hasTravelled: false };
    return { kind: "answer", answer, doubt: carried(before, ballot, answer) };
  };
  const steps: Step[] = [];
  let unready: Unready | undefined;
  for (const operation of operations) {
    const step = apply(operation, steps.length);
    if (step instanceof Unready) {
      unready = step;
      break;
    }
    steps.push(step);
  }
  return { envelope, changed: envelope !== found, steps, unready, lastNumber };
}

function decide(
  { change, intervention }: Pending,
  envelope: Envelope,
  ballot: Ballot,
  index: number,
): Decision<unknown> | Marking<unknown> | Unready {
  if (intervention !== undefined) return intervention(envelope, { ballot, index });
  const hold = envelope.marks?.hold;
  return hold === undefined ? change(currentOf(envelope)) : { kind: "keep", output: new HeldBy(hold) };
}

/** Applies a transaction's update of the lock and commit record, and its write if there is one. */
function marked(envelope: Envelope, { marks, write }: Marking<unknown>, ballot: Ballot, index: number): Envelope {
  const { marks: _, ...bare } =
    write === undefined ? envelope : { ...changedBy(envelope, write, ballot, index), ...write.assigned };
  const stamped = { ...bare, ...stampOf(envelope, write) };
  return marks === undefined ? stamped : { ...stamped, marks };
}

/**
 * Returns the stamp for the write of the transaction that has locked a register (R32). Only assigned writes get one: a
 * coordinator assigns all of its writes or none, and only at a format level that supports stamps.
 */
function stampOf({ marks, ballot, index }: Envelope, write: Write | undefined): Pick<Envelope, "stamp"> {
  if (write?.assigned === undefined || marks?.hold === undefined) return {};
  return { stamp: { transaction: marks.hold.transaction, previous: { ballot, index } } };
}

/** Applies one write, or a delete if there is no payload. */
export function changedBy(envelope: Envelope, write: Write | undefined, ballot: Ballot, index: number): Envelope {
  const payload = write?.payload;
  const tag = payload && write?.tag;
  const changed = { ...envelope, ballot, index, payload, version: payload === undefined ? 0 : envelope.version + 1 };
  if (tag === envelope.tag) return changed;
  const { tag: _, ...bare } = changed;
  return tag === undefined ? bare : { ...bare, tag };
}

/** Builds the result of an operation that leaves the register with this content. */
export function answerOf<Output>(envelope: Envelope, output: Output): Applied<Output> {
  const present = envelope.payload !== undefined;
  return { output, revision: present ? revisionOf(envelope) : undefined, version: envelope.version };
}

/** Adds an attempt to the history of an operation in doubt. */
export function carried(doubt: NonNullable<Doubt>, ballot: Ballot, answer: Applied<unknown>): NonNullable<Doubt> {
  const { number, birth, attempts, hasTravelled } = doubt;
  const attempt = { ballot, answer };
  return { number, birth, attempts: attempts.length === 0 ? [attempt] : [...attempts, attempt], hasTravelled };
}
