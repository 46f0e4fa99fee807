import type { Json } from "@quorate/machine";
import { brandError } from "@quorate/protos/calls";
import { status } from "./status.ts";

/**
 * Whether a failed operation took effect. `applied` and `not-applied` are guarantees. `unknown` means that a write may
 * or may not have been applied.
 */
export type Outcome = "applied" | "not-applied" | "unknown";

/**
 * The code and details with which a state machine rejected a transition, by calling `reject(code, details)` in `apply`.
 */
export interface MachineRefusal {
  /** The machine's own rejection code. */
  readonly code: string;
  /** The JSON details, or undefined if the machine gave none. */
  readonly details: Json | undefined;
}

/** The properties of a {@link QuorateError}. */
export interface ErrorFacts {
  /** A stable reason code such as `NO_QUORUM`. Match on this, not on the message. */
  readonly reason: string;
  /** Whether the operation took effect. */
  readonly outcome: Outcome;
  /** Whether the call is safe to retry and may then succeed. */
  readonly retryable: boolean;
  /** The gRPC status code. */
  readonly code: number;
  /** Details of the error, such as IDs, counts, limits or the current revision. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** The state machine's rejection code and details, if any. */
  readonly refusal?: MachineRefusal | undefined;
  /** The underlying error, if any. */
  readonly cause?: unknown;
}

/** The error with which client operations reject. It tells why the operation failed and whether it was applied. */
export class QuorateError extends Error {
  static {
    brandError(this, "@quorate/client.QuorateError");
  }

  /** A stable reason code such as `NO_QUORUM`. Match on this, not on the message. */
  readonly reason: string;
  /** Whether the operation took effect. */
  readonly outcome: Outcome;
  /** Whether the call is safe to retry and may then succeed. */
  readonly retryable: boolean;
  /** The gRPC status code. */
  readonly code: number;
  /** Details of the error, such as IDs, counts, limits or the current revision. */
  readonly metadata: Readonly<Record<string, string>>;
  /**
   * For `REJECTED_BY_TRANSITION`: the machine's rejection code and details, if it gave a code. `message` is then also
   * the machine's own.
   */
  readonly refusal: MachineRefusal | undefined;

  constructor(message: string, facts: ErrorFacts) {
    super(message, facts.cause === undefined ? undefined : { cause: facts.cause });
    this.name = "QuorateError";
    this.reason = facts.reason;
    this.outcome = facts.outcome;
    this.retryable = facts.retryable;
    this.code = facts.code;
    this.metadata = facts.metadata ?? {};
    this.refusal = facts.refusal;
  }
}

/** Whether the error is a {@link QuorateError} that is safe to retry. */
export function isTransient(error: unknown): boolean {
  return error instanceof QuorateError && error.retryable;
}

/** Whether the error is a {@link QuorateError} that guarantees that its operation had no effect. */
export function isNotApplied(error: unknown): boolean {
  return error instanceof QuorateError && error.outcome === "not-applied";
}

/** Copies an error with another message, and with the `changed` properties. */
export function withMessage(error: QuorateError, message: string, changed?: Partial<ErrorFacts>): QuorateError {
  const { reason, outcome, retryable, code, metadata, cause } = error;
  return new QuorateError(message, { reason, outcome, retryable, code, metadata, cause, ...changed });
}

/** The reasons that the client itself reports, with their status codes and whether a retry can succeed by default. */
const factsByReason = {
  CANCELLED: { statusName: "CANCELLED", retryable: false },
  CLIENT_CLOSED: { statusName: "CANCELLED", retryable: false },
  CLUSTER_ID_MISMATCH: { statusName: "FAILED_PRECONDITION", retryable: false },
  DEADLINE: { statusName: "DEADLINE_EXCEEDED", retryable: true },
  INSTANCE_DELETED: { statusName: "NOT_FOUND", retryable: false },
  INTERNAL: { statusName: "INTERNAL", retryable: false },
  INVALID_ARGUMENT: { statusName: "INVALID_ARGUMENT", retryable: false },
  KEY_EXISTS: { statusName: "ALREADY_EXISTS", retryable: false },
  LEASE_LOST: { statusName: "ABORTED", retryable: false },
  LOCKED: { statusName: "ABORTED", retryable: true },
  OUTCOME_UNKNOWN: { statusName: "UNKNOWN", retryable: false },
  OVERLOADED: { statusName: "RESOURCE_EXHAUSTED", retryable: true },
  RECONFIG_ABORTED: { statusName: "FAILED_PRECONDITION", retryable: true },
  REVISION_MISMATCH: { statusName: "FAILED_PRECONDITION", retryable: false },
  UNIMPLEMENTED: { statusName: "UNIMPLEMENTED", retryable: false },
  UNREACHABLE: { statusName: "UNAVAILABLE", retryable: true },
  VALUE_TOO_LARGE: { statusName: "INVALID_ARGUMENT", retryable: false },
} as const;

/** Creates an error that originates in the client. The outcome is `not-applied` unless `facts` says otherwise. */
export function createError(
  reason: keyof typeof factsByReason,
  message: string,
  facts?: Partial<Omit<ErrorFacts, "reason" | "code">>,
): QuorateError {
  const { statusName, retryable } = factsByReason[reason];
  return new QuorateError(message, { reason, code: status[statusName], outcome: "not-applied", retryable, ...facts });
}

/** Calls a user's callback. An exception is rethrown as uncaught, so that it does not end the calling stream. */
export function invokeCallback<Value>(callback: (value: Value) => void, value: Value): void {
  try {
    callback(value);
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
