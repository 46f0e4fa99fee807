import type { CallOptions } from "@quorate/client";
import { failure } from "./error.ts";

/** The same default timeout as the client's. */
const timeoutMsDefault = 10_000;
const timeoutMsMax = 86_400_000;

/** The deadline that all steps of one operation share. */
export interface Patience {
  /** Returns the call options for the next step, with the remaining time as the timeout. */
  left(): CallOptions;
}

/** Returns the timeout of an operation. Throws if it is invalid. */
export function timeoutOf({ timeoutMs = timeoutMsDefault }: CallOptions): number {
  if (timeoutMs >= 1 && timeoutMs <= timeoutMsMax) return timeoutMs;
  throw failure(
    "INVALID_ARGUMENT",
    `timeoutMs must be a number between 1 and ${timeoutMsMax}, got ${String(timeoutMs)}`,
  );
}

/** Creates the deadline of an operation that starts now. */
export function patienceOf(options: CallOptions): Patience {
  return patienceUntil(performance.now() + timeoutOf(options), options.signal);
}

/** Creates a deadline at a time on the clock of `performance.now()`. */
export function patienceUntil(endBy: number, signal?: AbortSignal): Patience {
  // After the deadline, a step gets 1 ms and reports its own timeout.
  return { left: () => ({ timeoutMs: Math.max(1, endBy - performance.now()), signal }) };
}
