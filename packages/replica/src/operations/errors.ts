import { unknownOutcomeAdvice } from "@quorate/primitives";
import { OperationError, notAppliedError } from "../api/error.ts";

/** The metadata of an error that competing operations caused. */
export const contentionMetadata = { cause: "contention" } as const;

type UnfinishedOutcome = "not-applied" | "unknown";

/** Returns the error of an operation that was given up. It states the outcome, and whether a retry is safe (R16). */
export function abandonedError(
  outcome: UnfinishedOutcome,
  why: string,
  metadata?: OperationError["metadata"],
): OperationError {
  return outcome === "unknown"
    ? new OperationError("OUTCOME_UNKNOWN", outcome, `${why}; ${unknownOutcomeAdvice}`, metadata)
    : notAppliedError("NO_QUORUM", `${why}; it is safe to try again`, metadata);
}

/** Returns the error of an operation that reached its deadline. Its reason code does not depend on the cause. */
export function timeoutError(outcome: UnfinishedOutcome, isContended: boolean): OperationError {
  if (!isContended) return abandonedError(outcome, "no quorum answered in time");
  const why = "timed out because of contention with other operations on the same keys";
  return abandonedError(outcome, why, contentionMetadata);
}
