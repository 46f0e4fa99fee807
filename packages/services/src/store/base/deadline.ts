import type { Clock } from "@quorate/replica";
import type { BaseContext } from "./context.ts";
import { ServiceError } from "./error.ts";

/**
 * The time reserved for sending the response. An error from the node is more informative than the client's own timeout.
 */
const responseMarginMs = 50;
/**
 * How long after its deadline a request that still has no result is failed. The replica responds by the deadline, so a
 * later response means that something is broken.
 */
export const graceMs = 1_000;
/** On a slow network, resolving the outcome of a transaction that timed out takes up to this many phases more. */
export const gracePhases = 12;

/** The typical latency of a Paxos phase on this node; 0 until the store is open. */
export function phaseLatencyMs({ replica }: Pick<BaseContext, "replica">): number {
  try {
    return replica().relay.phaseMs;
  } catch (error) {
    if (error instanceof ServiceError && error.reason === "NOT_READY") return 0;
    throw error;
  }
}

/** The deadline of a request: the earlier of the node's limit and the client's timeout `callerMs`. */
export function deadlineOf(clock: Clock, limitMs: number, callerMs: number): number {
  return clock.now() + timeoutOf(limitMs, callerMs);
}

/** The deadline of an operation that starts now and gets the full request timeout. */
export function requestDeadline({ clock, requestTimeoutMs }: BaseContext): number {
  return clock.now() + requestTimeoutMs;
}

/** The time available to an operation whose client waits for `callerMs`. */
export function timeoutOf(limitMs: number, callerMs: number): number {
  const margin = Math.min(responseMarginMs, callerMs / 10);
  return Math.max(0, Math.min(limitMs, callerMs - margin));
}

/** The error for an operation that has no result well after its deadline. */
export function deadlineExceededError(): ServiceError {
  return new ServiceError("OUTCOME_UNKNOWN", "the operation did not complete before its deadline", {}, "unknown");
}
