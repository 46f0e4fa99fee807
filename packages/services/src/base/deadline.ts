import type { Clock } from "@quorate/replica";
import { EdgeError } from "./error.ts";
import type { Patience } from "./deadline-timer.ts";

/** Left for the answer to arrive before the caller gives up by itself, which would tell it less. */
const answerMarginMs = 50;
/** The replica answers by its deadline; later than this something is broken, and the caller is told anyway. */
export const graceMs = 1_000;

/** The earlier of the node's own limit and the caller's, in the clock's time. `callerMs` is how long the caller waits. */
export function deadlineOf(clock: Clock, limitMs: number, callerMs: number): number {
  return clock.now() + patienceOf(limitMs, callerMs);
}

/** How long an operation may take whose caller waits for `callerMs`. */
export function patienceOf(limitMs: number, callerMs: number): number {
  const margin = Math.min(answerMarginMs, callerMs / 10);
  return Math.max(0, Math.min(limitMs, callerMs - margin));
}

/** The operation's result; OUTCOME_UNKNOWN if it has none well after its deadline. No call ever hangs. */
export function bounded<Result>(
  { patience }: { readonly patience: Patience },
  deadline: number,
  operation: Promise<Result>,
): Promise<Result> {
  return patience.within(deadline + graceMs, operation, overdueError);
}

/** What a caller hears of an operation that has no result well after its deadline. */
export function overdueError(): EdgeError {
  return new EdgeError("OUTCOME_UNKNOWN", "no answer came within the time allowed", {}, "unknown");
}
