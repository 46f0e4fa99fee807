import { type Ballot, type ProposerId, ballotBefore, sameBallot } from "@quorate/synod";
import { type Applied, type Change, type Decision, PendingDecision } from "../api/change.ts";
import type { Lock, TransactionState, Position, Write } from "../encoding/transaction-state.ts";
import {
  type Envelope,
  absentEnvelope,
  currentOf,
  checkIfApplied,
  recordApplied,
  revisionOf,
} from "../encoding/envelope.ts";

/** A round that carried an operation. */
export interface RoundAttempt {
  /** The round's ballot. */
  readonly ballot: Ballot;
  /** The operation's result if that round applied it. */
  readonly result: Applied<unknown>;
}

/**
 * The history of an operation that may already have been applied (R17). Such an operation is in doubt, and has a unique
 * number.
 */
export type InDoubtState =
  /** The operation is not in doubt: no accept that would apply it has been sent. */
  | undefined
  | {
      readonly number: number;
      readonly lowerBound: Ballot;
      readonly attempts: readonly RoundAttempt[];
      /** Whether the operation was forwarded. If so, a delayed duplicate may start a round at any time. */
      readonly wasForwarded: boolean;
    };

/** A transaction's operation on one register. Unlike a change, it can read and write locks and commit records (R23). */
export type TransactionStep<Output> = (envelope: Envelope, position: Position) => StepWrite<Output> | StepKeep<Output>;

/** The result of a {@link TransactionStep} that modifies the register. */
export interface StepWrite<Output> {
  readonly kind: "mark";
  /** The register's new lock and commit record, or undefined for neither. */
  readonly transactionState: TransactionState | undefined;
  /** The new content, if it changes. */
  readonly write?: Write | undefined;
  /** The value returned to the caller. */
  readonly output: Output;
}

/** The result of a {@link TransactionStep} that leaves the register unchanged. */
type StepKeep<Output> = Extract<Decision<Output>, { readonly kind: "keep" }>;

/** The result of an operation on a register that a transaction has locked. Nothing was read or changed. */
export class LockedBy {
  readonly lock: Lock;

  constructor(lock: Lock) {
    this.lock = lock;
  }
}

/** An operation that waits to be applied by {@link applyOperations}. */
export interface QueuedOperation {
  /** The change to apply. */
  readonly change: Change<unknown>;
  /** If present, runs instead of `change`. Used by transactions. */
  readonly transactionStep?: TransactionStep<unknown> | undefined;
  /** The earlier rounds that may have applied the operation. */
  readonly doubt: InDoubtState;
}

/** The result of one operation, which is valid if its round is chosen. */
export type Step =
  | { readonly kind: "answer"; readonly answer: Applied<unknown>; readonly doubt: InDoubtState }
  /**
   * Duplicate detection is inconclusive (R17), so the outcome is unknown and the operation is not retried. If
   * `appliedAt` is set, it was applied at that ballot, and the node that applied it may still send the result.
   */
  | { readonly kind: "unknown"; readonly appliedAt?: Ballot };

/** The result of {@link applyOperations}. */
export interface OperationsResult {
  /** The register's value after the operations. */
  readonly envelope: Envelope;
  /** Whether the register's content or its duplicate-detection state changed. */
  readonly changed: boolean;
  /** The result of each operation, in order, up to the first pending change. */
  readonly steps: readonly Step[];
  /** The pending decision of the first change that is still computing its result, if any. */
  readonly pending: PendingDecision | undefined;
  /** The highest operation number assigned. */
  readonly lastNumber: number;
}

/** The state of the round in which {@link applyOperations} runs. */
export interface OperationsInput {
  /** The value that the prepare phase found, or undefined if the register is absent. */
  readonly envelope: Envelope | undefined;
  /** The highest promise floor in the round's promises. It is used for absent registers (R17). */
  readonly floor: Ballot;
  /** See {@link absentEnvelope}. */
  readonly overlapsSince?: number | undefined;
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
export function applyOperations(operations: readonly QueuedOperation[], input: OperationsInput): OperationsResult {
  const { ballot, origin } = input;
  const found =
    input.envelope ?? absentEnvelope({ floor: input.floor, epoch: ballot.epoch, overlapsSince: input.overlapsSince });
  let envelope = found;
  let lastNumber = input.lastNumber;
  const applyOperation = (operation: QueuedOperation, index: number): Step | PendingDecision => {
    const { doubt } = operation;
    if (doubt !== undefined) {
      const presence = checkIfApplied({ origin, number: doubt.number, lowerBound: doubt.lowerBound }, found);
      if (presence.kind === "unknown") return { kind: "unknown" };
      if (presence.kind === "in") {
        const attempt = doubt.attempts.find((each) => sameBallot(each.ballot, presence.ballot));
        // The operation was applied, but this process does not have that round's result.
        if (attempt === undefined) return { kind: "unknown", appliedAt: presence.ballot };
        return { kind: "answer", answer: attempt.result, doubt: withAttempt(doubt, ballot, attempt.result) };
      }
    }
    const decision = evaluateOperation(operation, envelope, ballot, index);
    if (decision instanceof PendingDecision) return decision;
    if (decision.kind === "keep") {
      // Record the number, or a delayed duplicate of the forwarded operation could still change the register.
      if (doubt?.wasForwarded === true) envelope = recordApplied(envelope, { origin, number: doubt.number, ballot });
      const answer = toApplied(envelope, decision.output);
      // A no-op that was in doubt stays in doubt, because a later operation in this round may record a higher operation
      // number, which would mark it as applied.
      return { kind: "answer", answer, doubt: doubt && withAttempt(doubt, ballot, answer) };
    }
    const number = doubt?.number ?? ++lastNumber;
    envelope =
      decision.kind === "mark"
        ? applyStepWrite(envelope, decision, ballot, index)
        : applyWrite(envelope, decision.kind === "write" ? decision : undefined, ballot, index);
    envelope = recordApplied(envelope, { origin, number, ballot });
    const answer = toApplied(envelope, decision.output);
    const before = doubt ?? { number, lowerBound: ballotBefore(ballot), attempts: [], wasForwarded: false };
    return { kind: "answer", answer, doubt: withAttempt(before, ballot, answer) };
  };
  let pending: PendingDecision | undefined;
  const results = operations.map((operation, index) => {
    const step = pending ?? applyOperation(operation, index);
    return step instanceof PendingDecision ? (pending = step) : step;
  });
  const steps = (pending === undefined ? results : results.slice(0, results.indexOf(pending))) as Step[];
  return { envelope, changed: envelope !== found, steps, pending, lastNumber };
}

function evaluateOperation(
  { change, transactionStep }: QueuedOperation,
  envelope: Envelope,
  ballot: Ballot,
  index: number,
): Decision<unknown> | StepWrite<unknown> | PendingDecision {
  if (transactionStep !== undefined) return transactionStep(envelope, { ballot, index });
  const lock = envelope.transactionState?.lock;
  return lock === undefined ? change(currentOf(envelope)) : { kind: "keep", output: new LockedBy(lock) };
}

/** Applies a transaction's update of the lock and commit record, and its write if there is one. */
function applyStepWrite(
  envelope: Envelope,
  { transactionState, write }: StepWrite<unknown>,
  ballot: Ballot,
  index: number,
): Envelope {
  const { transactionState: _, ...bare } =
    write === undefined ? envelope : { ...applyWrite(envelope, write, ballot, index), ...write.assigned };
  const stamped = { ...bare, ...stampOf(envelope, write) };
  return transactionState === undefined ? stamped : { ...stamped, transactionState };
}

/**
 * Returns the marker that names the locking transaction as the register's last writer (R32). Only writes with a
 * preassigned revision get one: a commit record has all revisions or, if it was stored below format level 4, none.
 */
function stampOf({ transactionState, ballot, index }: Envelope, write: Write | undefined): Pick<Envelope, "stamp"> {
  if (write?.assigned === undefined || transactionState?.lock === undefined) return {};
  return { stamp: { transaction: transactionState.lock.transaction, previous: { ballot, index } } };
}

/** Applies one write, or a delete if there is no payload. */
export function applyWrite(envelope: Envelope, write: Write | undefined, ballot: Ballot, index: number): Envelope {
  const payload = write?.payload;
  const tag = payload && write?.tag;
  return { ...envelope, ballot, index, payload, tag, version: payload === undefined ? 0 : envelope.version + 1 };
}

/** Builds the result of an operation that leaves the register with this content. */
export function toApplied<Output>(envelope: Envelope, output: Output): Applied<Output> {
  const present = envelope.payload !== undefined;
  return { output, revision: present ? revisionOf(envelope) : undefined, version: envelope.version };
}

/** Adds an attempt to the history of an operation in doubt. */
export function withAttempt(
  doubt: NonNullable<InDoubtState>,
  ballot: Ballot,
  result: Applied<unknown>,
): NonNullable<InDoubtState> {
  const { number, lowerBound, attempts, wasForwarded } = doubt;
  const attempt = { ballot, result };
  return { number, lowerBound, attempts: attempts.length === 0 ? [attempt] : [...attempts, attempt], wasForwarded };
}
