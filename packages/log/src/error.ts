import { type ErrorFacts, type Outcome, QuorateError } from "@quorate/client";
import { positionOf } from "./position.ts";

/** The gRPC status code of each reason that this package reports. */
const codes = {
  CANCELLED: 1,
  OUTCOME_UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE: 4,
  UNKNOWN_TRANSITION: 5,
  REJECTED_BY_TRANSITION: 9,
  LOG_TRIMMED: 11,
  TRANSITION_FAILED: 13,
  MACHINE_OUTDATED: 14,
  CORRUPT: 15,
} as const;

/** Creates a QuorateError, by default with the outcome not-applied. */
export function createError(
  reason: keyof typeof codes,
  message: string,
  facts: Partial<Omit<ErrorFacts, "reason" | "code">> = {},
): QuorateError {
  return new QuorateError(message, { outcome: "not-applied", retryable: false, ...facts, reason, code: codes[reason] });
}

/**
 * Returns the reason and outcome of an error. Avoids instanceof, because the error can come from another copy of the
 * client.
 */
export function reasonAndOutcomeOf(error: unknown): { readonly reason: string; readonly outcome: Outcome } {
  const { reason = "", outcome = "unknown" } = error instanceof Error ? (error as Partial<QuorateError>) : {};
  return { reason, outcome };
}

/** Creates the error for an argument that is rejected before anything is sent. */
export function invalidArgument(message: string): QuorateError {
  return createError("INVALID_ARGUMENT", message);
}

/** Creates the error for a read before the start of a trimmed log. */
export function logTrimmedError(name: string, begin: number): QuorateError {
  const position = String(positionOf(begin));
  const message = `the requested events were trimmed from log ${name}, which now begins at position ${position}`;
  return createError("LOG_TRIMMED", message, { metadata: { begin: position } });
}

/** Creates the error for an operation whose outcome cannot be determined. */
export function outcomeUnknownError(message: string, cause: unknown): QuorateError {
  return createError("OUTCOME_UNKNOWN", message, { outcome: "unknown", cause });
}
