import type { CallOptions } from "@quorate/client";
import { invalidArgument } from "./error.ts";

/** The same default timeout as the client's. */
const timeoutMsDefault = 10_000;
const timeoutMsMax = 86_400_000;

/** The deadline that all steps of one operation share. */
export interface Deadline {
  /** Returns the call options for the next step, with the remaining time as the timeout. */
  remainingOptions(): CallOptions;
}

/** Returns the timeout of an operation. Throws if it is invalid. */
export function parseTimeout({ timeoutMs = timeoutMsDefault }: CallOptions): number {
  if (timeoutMs >= 1 && timeoutMs <= timeoutMsMax) return timeoutMs;
  throw invalidArgument(`timeoutMs must be a number between 1 and ${timeoutMsMax}, got ${String(timeoutMs)}`);
}

/** Creates the deadline of an operation that starts now. */
export function startDeadline(options: CallOptions): Deadline {
  return deadlineAt(performance.now() + parseTimeout(options), options.signal);
}

/** Creates a deadline at a time on the clock of `performance.now()`. */
export function deadlineAt(expiresAt: number, signal?: AbortSignal): Deadline {
  // After the deadline, a step gets 1 ms and reports its own timeout.
  return { remainingOptions: () => ({ timeoutMs: Math.max(1, expiresAt - performance.now()), signal }) };
}
