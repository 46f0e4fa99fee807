import { type ErrorFacts, type Outcome, QuorateError } from "@quorate/client";
import { positionOf } from "./position.ts";

/** The gRPC status codes of what is refused here. */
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

/** An error like those of the client. */
export function failure(
  reason: keyof typeof codes,
  message: string,
  facts: Partial<Omit<ErrorFacts, "reason" | "code">> = {},
): QuorateError {
  return new QuorateError(message, { outcome: "not-applied", retryable: false, ...facts, reason, code: codes[reason] });
}

/** What a failed operation says of itself. Its class may be that of another copy of the client. */
export function factsOf(error: unknown): { readonly reason: string; readonly outcome: Outcome } {
  const { reason = "", outcome = "unknown" } = error instanceof Error ? (error as Partial<QuorateError>) : {};
  return { reason, outcome };
}

/** The log begins with a later batch than the one that is asked for. */
export function trimmed(name: string, begin: number): QuorateError {
  const position = String(positionOf(begin));
  const message = `the log ${name} was trimmed: it begins at position ${position}, and what was asked for is gone`;
  return failure("LOG_TRIMMED", message, { metadata: { begin: position } });
}

/** Nobody can tell any more whether it happened. */
export function uncertain(message: string, cause: unknown): QuorateError {
  return failure("OUTCOME_UNKNOWN", message, { outcome: "unknown", cause });
}
