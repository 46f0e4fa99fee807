import { escapeLines } from "@quorate/primitives";
import type { SessionFailure } from "@quorate/protos/codecs";
import { OperationError, type Outcome, type Random, type Reason, type Change } from "@quorate/replica";
import { brandError } from "@quorate/replica/internal";
import { randomUuid } from "./random.ts";

/** Every error reason that a node returns: those of the replica and those of the services. */
export type ErrorReason =
  | Reason
  | "VALUE_TOO_LARGE"
  | "INSTANCE_DELETED"
  | "WAIT_TIMEOUT"
  | "UNKNOWN_MACHINE"
  | "UNKNOWN_TRANSITION"
  | "TRANSITION_FAILED"
  | "MACHINE_OUTDATED"
  | "LEASE_NOT_FOUND"
  | "LOCKED"
  | "UNAUTHENTICATED"
  | "PERMISSION_DENIED"
  | "NO_ADMINISTRATOR"
  | "NAME_EXISTS"
  | "NAME_NOT_FOUND";

/** An error as clients receive it, on every interface. */
export class ServiceError extends Error {
  static {
    brandError(this, "@quorate/services.ServiceError");
  }

  readonly reason: ErrorReason;
  readonly outcome: Outcome;
  /** Additional details, such as limits, names and counts. */
  readonly metadata: Readonly<Record<string, string>>;

  constructor(
    reason: ErrorReason,
    message: string,
    metadata: Readonly<Record<string, string>> = {},
    outcome: Outcome = "not-applied",
  ) {
    // The message may contain user input or truncated text, and every interface must be able to encode it.
    super(escapeLines(message.toWellFormed()));
    this.name = "ServiceError";
    this.reason = reason;
    this.outcome = outcome;
    this.metadata = metadata;
  }
}

/** Creates an INVALID_ARGUMENT error about one field of a request. */
export function invalidArgument(
  field: string,
  message: string,
  metadata: Readonly<Record<string, string>> = {},
): ServiceError {
  return new ServiceError("INVALID_ARGUMENT", message, { field, ...metadata });
}

/** The status codes of an error reason. */
export interface WireStatus {
  /** The gRPC status code. */
  readonly code: number;
  readonly http: number;
  /** The Retry-After header, in seconds. */
  readonly retryAfterSeconds?: number;
}

const status = {
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  DATA_LOSS: 15,
  UNAUTHENTICATED: 16,
};

/** The status codes of all reasons. docs/reference/errors.md is generated from this table. */
export const wireStatus: Readonly<Record<ErrorReason, WireStatus>> = {
  NO_QUORUM: { code: status.UNAVAILABLE, http: 503, retryAfterSeconds: 1 },
  NOT_READY: { code: status.UNAVAILABLE, http: 503, retryAfterSeconds: 1 },
  DRAINING: { code: status.UNAVAILABLE, http: 503, retryAfterSeconds: 1 },
  OUTCOME_UNKNOWN: { code: status.UNKNOWN, http: 504 },
  REVISION_MISMATCH: { code: status.FAILED_PRECONDITION, http: 412 },
  // Over HTTP, only `If-None-Match: *` causes this error.
  KEY_EXISTS: { code: status.ALREADY_EXISTS, http: 412 },
  KEY_NOT_FOUND: { code: status.NOT_FOUND, http: 404 },
  INSTANCE_DELETED: { code: status.NOT_FOUND, http: 410 },
  WAIT_TIMEOUT: { code: status.ABORTED, http: 408 },
  REJECTED_BY_TRANSITION: { code: status.FAILED_PRECONDITION, http: 422 },
  TRANSITION_FAILED: { code: status.INTERNAL, http: 500 },
  MACHINE_OUTDATED: { code: status.UNAVAILABLE, http: 503, retryAfterSeconds: 1 },
  LEASE_NOT_FOUND: { code: status.NOT_FOUND, http: 404 },
  LOCKED: { code: status.ABORTED, http: 409 },
  UNAUTHENTICATED: { code: status.UNAUTHENTICATED, http: 401 },
  PERMISSION_DENIED: { code: status.PERMISSION_DENIED, http: 403 },
  NO_ADMINISTRATOR: { code: status.FAILED_PRECONDITION, http: 409 },
  NAME_EXISTS: { code: status.ALREADY_EXISTS, http: 409 },
  NAME_NOT_FOUND: { code: status.NOT_FOUND, http: 404 },
  UNKNOWN_MACHINE: { code: status.NOT_FOUND, http: 404 },
  UNKNOWN_TRANSITION: { code: status.NOT_FOUND, http: 404 },
  NOT_A_MEMBER: { code: status.FAILED_PRECONDITION, http: 421 },
  CLUSTER_ID_MISMATCH: { code: status.FAILED_PRECONDITION, http: 421 },
  STORE_MISMATCH: { code: status.FAILED_PRECONDITION, http: 409 },
  RANGE_CHANGED: { code: status.ABORTED, http: 409 },
  RECONFIG_IN_PROGRESS: { code: status.ABORTED, http: 409 },
  RECONFIG_ABORTED: { code: status.FAILED_PRECONDITION, http: 409 },
  EPOCH_MISMATCH: { code: status.FAILED_PRECONDITION, http: 412 },
  UNSAFE_RECONFIG: { code: status.FAILED_PRECONDITION, http: 409 },
  MEMBER_UNREACHABLE: { code: status.FAILED_PRECONDITION, http: 409 },
  MEMBER_OUTDATED: { code: status.FAILED_PRECONDITION, http: 409 },
  MEMBER_EXISTS: { code: status.ALREADY_EXISTS, http: 409 },
  MEMBER_NOT_FOUND: { code: status.NOT_FOUND, http: 404 },
  LAST_MEMBER: { code: status.FAILED_PRECONDITION, http: 409 },
  VALUE_TOO_LARGE: { code: status.INVALID_ARGUMENT, http: 413 },
  INVALID_ARGUMENT: { code: status.INVALID_ARGUMENT, http: 400 },
  OVERLOADED: { code: status.RESOURCE_EXHAUSTED, http: 429, retryAfterSeconds: 1 },
  NOSPACE: { code: status.RESOURCE_EXHAUSTED, http: 507 },
  CORRUPT: { code: status.DATA_LOSS, http: 500 },
  INTERNAL: { code: status.INTERNAL, http: 500 },
};

/** Converts an error to the form that gRPC, sessions and forwarded transactions send. */
export function toSessionFailure({ reason, message, outcome, metadata }: ServiceError): SessionFailure {
  return { kind: "error", code: wireStatus[reason].code, message, reason, outcome, metadata };
}

/**
 * Converts anything thrown to a {@link ServiceError}. An unexpected error becomes INTERNAL with an unknown outcome and
 * an id, and `report` receives the original with the same id.
 */
export function toServiceError(
  error: unknown,
  random: Random,
  report: (id: string, error: unknown) => void,
): ServiceError {
  if (error instanceof ServiceError) return error;
  if (error instanceof OperationError) {
    const known = new ServiceError(error.reason, error.message, error.metadata, error.outcome);
    if (error.reason !== "INTERNAL") return known;
  }
  const id = randomUuid(random);
  report(id, error);
  const message = `internal error ${id}; search the node's log for this id`;
  return new ServiceError("INTERNAL", message, { errorId: id }, "unknown");
}

/** Corrects the error of a later step of a request whose earlier steps may have written (R16). */
export function withUnknownOutcome(error: unknown): unknown {
  const isKnown = error instanceof ServiceError || (error instanceof OperationError && error.reason !== "INTERNAL");
  return isKnown ? new ServiceError(error.reason, error.message, error.metadata, "unknown") : error;
}

/** Wraps a change that may throw a ServiceError. It then writes nothing, and outputs that error. */
export function withErrorAsOutput<Output>(change: Change<Output>): Change<Output | ServiceError> {
  return (current) => {
    try {
      return change(current);
    } catch (error) {
      if (error instanceof ServiceError) return { kind: "keep", output: error };
      throw error;
    }
  };
}
