import { escapeLines } from "@quorate/primitives";
import { type ErrorReason, type SessionFailure, statusOfReason } from "@quorate/protos/codecs";
import { OperationError, type Outcome, type Random, type Change } from "@quorate/replica";
import { brandError } from "@quorate/replica/internal";
import { randomUuid } from "./random.ts";

export { type ErrorReason, statusOfReason as wireStatus };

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

/** Converts an error to the form that gRPC, sessions and forwarded transactions send. */
export function toSessionFailure({ reason, message, outcome, metadata }: ServiceError): SessionFailure {
  return { kind: "error", code: statusOfReason[reason].code, message, reason, outcome, metadata };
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
  if (isExpected(error)) return new ServiceError(error.reason, error.message, error.metadata, error.outcome);
  const id = randomUuid(random);
  report(id, error);
  const message = `internal error ${id}; search the node's log for this id`;
  return new ServiceError("INTERNAL", message, { errorId: id }, "unknown");
}

/** Whether an error can be shown to the caller, and states its outcome. */
export function isExpected(error: unknown): error is ServiceError | OperationError {
  return error instanceof ServiceError || (error instanceof OperationError && error.reason !== "INTERNAL");
}

/** Corrects the error of a later step of a request whose earlier steps may have written (R16). */
export function withUnknownOutcome(error: unknown): unknown {
  return isExpected(error) ? new ServiceError(error.reason, error.message, error.metadata, "unknown") : error;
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
