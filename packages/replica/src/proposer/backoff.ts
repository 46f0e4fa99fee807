import { sleep } from "@quorate/primitives";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { type RoundEnd, mayHaveCompetitor } from "./round-end.ts";

export type BackoffOptions = Pick<Dependencies, "clock" | "random" | "limits">;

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

/** Waits before the next attempt after a failed round. */
export function backOff({ clock, random, limits }: BackoffOptions, end: RoundEnd): Promise<void> {
  const { backoffMinMs, backoffMaxMs } = limits;
  // Tickets order the competitors, so they need not make way for each other (R39).
  if (mayHaveCompetitor(end)) return sleep(clock, backoffMinMs);
  // An epoch mismatch clears as soon as the configuration arrives.
  return sleep(clock, (Math.min(backoffMaxMs, 4 * backoffMinMs) * random.uint32()) / 2 ** 32);
}
