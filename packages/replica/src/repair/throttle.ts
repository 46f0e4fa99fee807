import type { RepairRate } from "../api/replica.ts";
/**
 * Ranges are small because reading and hashing them takes event loop time from clients. An urgent pass compares about
 * 20,000 registers per second and uses a third of a core on each of two members. The background pass compares 256 per
 * second, or a million in about an hour.
 */
export const defaultRepairRate: RepairRate = { entriesMax: 512, everyMs: 2_000, hurryMs: 22 };

/**
 * The bounds of a pause (`restsMin`, `restsMax`), in multiples of `hurryMs`, and the factor applied to the observed
 * delay (`delays`). A store that is missing data pauses only briefly, because one more failure could leave a single
 * copy. After a membership change it is probably missing nothing, so it yields to the clients' first rounds with the
 * new members.
 */
const laggingPacing = { restsMin: 1, restsMax: 2, delays: 1 };
const caughtUpPacing = { restsMin: 4, restsMax: 16, delays: 8 };

/** Returns the pause after a range that was delayed by `lateMs`, locally or on a peer. */
export function computePauseMs(
  { everyMs, hurryMs }: RepairRate,
  { isUrgent, isBehind, lateMs }: { readonly isUrgent: boolean; readonly isBehind: boolean; readonly lateMs: number },
): number {
  if (!isUrgent) return everyMs;
  const { restsMin, restsMax, delays } = isBehind ? laggingPacing : caughtUpPacing;
  return Math.min(Math.max(restsMin * hurryMs, delays * lateMs), restsMax * hurryMs);
}
