import type { TransitionResult } from "./transition-result.ts";

// Retry delays for an alarm, message or effect result that cannot run yet. This module has no side effects.

/** The retry delay for a transition whose messages or effects would exceed the instance's limits on pending work. */
export const fullRetryMs = 1_000;
/** The retry delay for a transition that was not attempted because the machine runner had to kill similar ones. */
export const untriedRetryMs = 3_000;
/** The retry delay for a transition behind an alarm that a pause holds. */
export const pausedRetryMs = 2_000;
/** The retry delay for a transition that needs other code, which another node may have. */
export const outdatedRetryMs = 10_000;
/** The longest expected rolling update. After it, no other node is assumed to have code that this node lacks. */
export const rolloutMsMax: number = 60 * 60_000;

/** The retry delay if a transition was rejected only for now; undefined if its result is final. */
export function retryMsOf(result: TransitionResult): number | undefined {
  if ("isOutdated" in result) return outdatedRetryMs;
  if ("isFull" in result) return fullRetryMs;
  return "isUntried" in result && result.isUntried ? untriedRetryMs : undefined;
}
