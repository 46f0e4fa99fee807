import { backoffMs, sleep } from "@quorate/primitives";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { type RoundEnd, mayHaveCompetitor } from "./round-end.ts";

export type BackoffOptions = Pick<Dependencies, "clock" | "random" | "limits" | "rounds" | "tickets">;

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

/** Waits before the next attempt, after this many consecutive failed rounds. */
export function backOff(options: BackoffOptions, failures: number, end: RoundEnd): Promise<void> {
  const { clock, random, limits, rounds, tickets } = options;
  const { backoffMinMs } = limits;
  // Tickets order the competitors, so they need not make way for each other.
  if (mayHaveCompetitor(end) && tickets.isAvailable) return sleep(clock, backoffMinMs);
  const phaseMs = rounds.latencyMs;
  const backoffMaxMs = Math.max(limits.backoffMaxMs, phasesMax * phaseMs);
  const unitMs = Math.max(backoffMinMs, phaseMs / 2);
  // An epoch mismatch clears as soon as the configuration arrives, but a competing proposer needs time to finish.
  const bound = mayHaveCompetitor(end) ? backoffMs(unitMs, Math.min(failures, 16)) : backoffMinMs * 4;
  return sleep(clock, (Math.min(backoffMaxMs, bound) * random.uint32()) / 2 ** 32);
}
