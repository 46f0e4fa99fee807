import { brandError } from "@quorate/primitives";

/**
 * Whether an operation took effect (R16). `not-applied` is a guarantee, so a retry is safe. After `unknown`, the
 * operation may or may not have been applied.
 */
export type Outcome = "applied" | "not-applied" | "unknown";

/** The stable reason code of an {@link OperationError}. Match on this code, not on the message. */
export type Reason =
  | "NO_QUORUM"
  | "OUTCOME_UNKNOWN"
  | "NOT_READY"
  | "DRAINING"
  | "NOT_A_MEMBER"
  | "OVERLOADED"
  | "NOSPACE"
  | "INVALID_ARGUMENT"
  | "VALUE_TOO_LARGE"
  | "KEY_EXISTS"
  | "REVISION_MISMATCH"
  | "KEY_NOT_FOUND"
  | "RANGE_CHANGED"
  | "REJECTED_BY_TRANSITION"
  | "MEMBER_UNREACHABLE"
  | "MEMBER_OUTDATED"
  | "MEMBER_EXISTS"
  | "MEMBER_NOT_FOUND"
  | "LAST_MEMBER"
  | "STORE_MISMATCH"
  | "CLUSTER_ID_MISMATCH"
  | "UNSAFE_RECONFIG"
  | "EPOCH_MISMATCH"
  | "RECONFIG_IN_PROGRESS"
  | "RECONFIG_ABORTED"
  | "CORRUPT"
  | "INTERNAL";

/** The store has lost writes that a peer saw it acknowledge (R19). The member must be replaced. */
export class LostDataError extends Error {
  static {
    brandError(this, "@quorate/replica.LostDataError");
  }

  /** Creates the error. `detail` describes the evidence of the loss. */
  constructor(detail: string) {
    super(`the store lost durable data: ${detail}.\nNext: replace this member; do not restore its directory`);
    this.name = "LostDataError";
  }
}

/** The error with which a replica's operations reject. */
export class OperationError extends Error {
  static {
    brandError(this, "@quorate/replica.OperationError");
  }

  /** The stable reason code. */
  readonly reason: Reason;
  /** Whether the operation took effect. */
  readonly outcome: Outcome;
  /** Additional details, such as ids, counts and limits. */
  readonly metadata: Readonly<Record<string, string>>;

  /** Creates an error with a reason code, an outcome and a human-readable message. */
  constructor(reason: Reason, outcome: Outcome, message: string, metadata: Readonly<Record<string, string>> = {}) {
    super(message);
    this.name = "OperationError";
    this.reason = reason;
    this.outcome = outcome;
    this.metadata = metadata;
  }
}

/** Creates the error of an operation that certainly had no effect (R16). */
export function notAppliedError(
  reason: Reason,
  message: string,
  metadata?: OperationError["metadata"],
): OperationError {
  return new OperationError(reason, "not-applied", message, metadata);
}
