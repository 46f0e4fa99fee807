import { backoffMs } from "@quorate/primitives";
import type { Random } from "../api/ports.ts";
import type { ReplicaLimits } from "../api/replica.ts";

/**
 * How a round ended: chosen, preempted by a higher ballot, without enough valid replies, or at an unfinished transaction
 * that must be recovered first (M5).
 */
export type RoundEnd = "chosen" | "conflict" | "refused" | "unfinished";

export type BackoffLimits = Pick<ReplicaLimits, "backoffMinMs" | "backoffMaxMs">;

/**
 * The maximum number of ballot counters to skip: enough to overtake a busy competing proposer, and far below the jump
 * that is rejected as implausible (R20).
 */
const skipMax = 1024;

/** Returns the number of ballot counters to skip after this many consecutive conflicts. */
export function countersToSkip(conflicts: number): number {
  return conflicts < 2 ? 0 : Math.min(skipMax, 2 ** (conflicts + 3));
}

/**
 * The counters that a conditional accept skips. Its lower bound (R17) must exceed the promise floor, or it could not
 * tell whether it was applied after losing a race for an absent key.
 */
export const conditionalSkip = 1;

/** On a slow network, the maximum backoff grows to this many phase latencies: a competitor's round, and a margin. */
const phasesMax = 4;

/** Returns the backoff delay after this many consecutive failed rounds. */
export function backoffDelayMs(
  limits: BackoffLimits,
  random: Random,
  failures: number,
  end: RoundEnd,
  phaseMs: number,
): number {
  const { backoffMinMs } = limits;
  const backoffMaxMs = Math.max(limits.backoffMaxMs, phasesMax * phaseMs);
  const unitMs = Math.max(backoffMinMs, phaseMs / 2);
  // An epoch mismatch clears as soon as the configuration arrives, but a competing proposer needs time to finish.
  const bound = end === "refused" ? backoffMinMs * 4 : backoffMs(unitMs, Math.min(failures, 16));
  return (Math.min(backoffMaxMs, bound) * random.uint32()) / 2 ** 32;
}
