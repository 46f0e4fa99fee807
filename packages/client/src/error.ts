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

/** Copies an error with another message. */
export function withMessage(error: QuorateError, message: string): QuorateError {
  const { reason, outcome, retryable, code, metadata, cause } = error;
  return new QuorateError(message, { reason, outcome, retryable, code, metadata, cause });
}

/** Creates the error for a timeout that expired before anything was applied. */
export function deadlineError(message: string): QuorateError {
  const code = status.DEADLINE_EXCEEDED;
  return new QuorateError(message, { reason: "DEADLINE", outcome: "not-applied", retryable: true, code });
}

/** Creates the error for a cancelled read. */
export function cancelledError(message: string, cause?: unknown): QuorateError {
  const code = status.CANCELLED;
  return new QuorateError(message, { reason: "CANCELLED", outcome: "not-applied", retryable: false, code, cause });
}

/** Creates the error for a response that the client cannot interpret. */
export function badResponseError(message: string, outcome: Outcome, cause?: unknown): QuorateError {
  return new QuorateError(message, { reason: "INTERNAL", outcome, retryable: false, code: status.INTERNAL, cause });
}
