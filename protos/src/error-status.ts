/** Every error reason that a server returns. */
export type ErrorReason =
  | "NO_QUORUM"
  | "NOT_READY"
  | "DRAINING"
  | "OUTCOME_UNKNOWN"
  | "REVISION_MISMATCH"
  | "KEY_EXISTS"
  | "KEY_NOT_FOUND"
  | "INSTANCE_DELETED"
  | "WAIT_TIMEOUT"
  | "REJECTED_BY_TRANSITION"
  | "TRANSITION_FAILED"
  | "MACHINE_OUTDATED"
  | "LEASE_NOT_FOUND"
  | "LOCKED"
  | "UNAUTHENTICATED"
  | "PERMISSION_DENIED"
  | "NO_ADMINISTRATOR"
  | "NAME_EXISTS"
  | "NAME_NOT_FOUND"
  | "UNKNOWN_MACHINE"
  | "UNKNOWN_TRANSITION"
  | "NOT_A_MEMBER"
  | "CLUSTER_ID_MISMATCH"
  | "STORE_MISMATCH"
  | "RANGE_CHANGED"
  | "RECONFIG_IN_PROGRESS"
  | "RECONFIG_ABORTED"
  | "EPOCH_MISMATCH"
  | "UNSAFE_RECONFIG"
  | "MEMBER_UNREACHABLE"
  | "MEMBER_OUTDATED"
  | "MEMBER_EXISTS"
  | "MEMBER_NOT_FOUND"
  | "LAST_MEMBER"
  | "VALUE_TOO_LARGE"
  | "INVALID_ARGUMENT"
  | "OVERLOADED"
  | "NOSPACE"
  | "CORRUPT"
  | "INTERNAL";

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
export const statusOfReason: Readonly<Record<ErrorReason, WireStatus>> = {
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
