import { fnv1a } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";

/**
 * Rendezvous hashing: `rankOf(key)` is the number of stores that rank before `self` for the key. Nodes with the same
 * list of stores agree on the ranks, and adding or removing a store moves few keys.
 */
export function createRendezvousRanker(stores: readonly StoreId[], self: StoreId): (key: string) => number {
  const own = fnv1a(self);
  const others = stores.filter((store) => store !== self).map(fnv1a);
  return (key) => {
    const hash = fnv1a(key);
    const score = mixHashes(hash, own);
    return others.filter((other) => mixHashes(hash, other) > score).length;
  };
}

function mixHashes(key: number, store: number): number {
  let hash = Math.imul(key ^ store, 0x21f0aaad);
  hash = Math.imul(hash ^ (hash >>> 15), 0x735a2d97);
  return (hash ^ (hash >>> 15)) >>> 0;
}
