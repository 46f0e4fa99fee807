import type { Tempo } from "../api/replica.ts";
/**
 * Ranges are small because each is read and digested in a few turns of the event loop, which clients share. An urgent
 * comparison takes about 20,000 registers a second, and a third of a core at each of two members; the slow one takes
 * 256 a second, which is a million in about an hour.
 */
export const usualTempo: Tempo = { entriesMax: 512, everyMs: 2_000, hurryMs: 22 };

/**
 * Rests, in usual ones, and how many times its delay an overloaded process rests. A store that lacks something is one
 * failure away from the last copy of it. One that is compared because the members changed most likely lacks nothing, and
 * clients have their first rounds with the new members meanwhile.
 */
const hasty = { restsMin: 1, restsMax: 2, delays: 1 };
const patient = { restsMin: 4, restsMax: 16, delays: 8 };

/** How long to rest after a range that was `lateMs` late, for this process or for those that were asked about it. */
export function restAfter(
  { everyMs, hurryMs }: Tempo,
  { isUrgent, isBehind, lateMs }: { readonly isUrgent: boolean; readonly isBehind: boolean; readonly lateMs: number },
): number {
  if (!isUrgent) return everyMs;
  const { restsMin, restsMax, delays } = isBehind ? hasty : patient;
  return Math.min(Math.max(restsMin * hurryMs, delays * lateMs), restsMax * hurryMs);
}
