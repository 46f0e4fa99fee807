import { fnv1a } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";

/**
 * Rendezvous hashing: returns the number of stores that rank before `self` for the key. Nodes with the same list of
 * stores agree on the ranks, and adding or removing a store moves few keys.
 */
export function rendezvousRank(
  stores: readonly StoreId[],
  self: StoreId,
  key: string,
  scoreOf: (key: string, store: StoreId) => string | number = defaultScoreOf,
): number {
  const own = scoreOf(key, self);
  return stores.filter((store) => store !== self && scoreOf(key, store) < own).length;
}

/** The order is the same in every release, so that the members of a mixed cluster do not duplicate work. */
function defaultScoreOf(key: string, store: StoreId): number {
  let hash = Math.imul(fnv1a(key) ^ fnv1a(store), 0x21f0aaad);
  hash = Math.imul(hash ^ (hash >>> 15), 0x735a2d97);
  return -((hash ^ (hash >>> 15)) >>> 0);
}
