import type { TransitionResult } from "./transition-result.ts";

// When an alarm, message or effect result that cannot run yet is retried. Pure.

/** The retry delay for a transition whose messages or effects do not fit into its instance yet. */
export const fullRetryMs = 1_000;
/** The retry delay for a transition that was not attempted because similar ones had to be killed. */
export const untriedRetryMs = 3_000;
/** The retry delay for a transition that needs other code, which another node may have, or a higher format level. */
export const outdatedRetryMs = 10_000;
/** The longest expected rolling update. After it, no other node is assumed to have code that this node lacks. */
export const rolloutMsMax: number = 60 * 60_000;

/** The retry delay if a transition was rejected only for now; undefined if its result is final. */
export function retryMsOf(ran: TransitionResult): number | undefined {
  if ("isOutdated" in ran) return outdatedRetryMs;
  if ("isFull" in ran) return fullRetryMs;
  return "isUntried" in ran && ran.isUntried ? untriedRetryMs : undefined;
}
