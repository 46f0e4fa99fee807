import type { Candidate } from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";

/** A survey probes at most this many standbys, which bounds its cost and the connections of each member. */
const probedStandbysMax = 16;

/**
 * Selects the standbys to probe, evenly from all zones. Within a zone, the standby that was rejected least recently
 * comes first, so that dead or unsuitable standbys cannot hide a good one.
 */
export function selectStandbysToProbe(
  standbys: readonly Candidate[],
  rejectedAtMs: ReadonlyMap<StoreId, number>,
): readonly Candidate[] {
  const lastRejectedAt = ({ store }: Candidate): number => rejectedAtMs.get(store) ?? Number.MIN_SAFE_INTEGER;
  const sorted = standbys.toSorted((a, b) => lastRejectedAt(a) - lastRejectedAt(b));
  return sorted
    .map((standby, index) => ({
      standby,
      turn: sorted.slice(0, index).filter(({ zone }) => zone === standby.zone).length,
    }))
    .toSorted((a, b) => a.turn - b.turn)
    .slice(0, probedStandbysMax)
    .map(({ standby }) => standby);
}
