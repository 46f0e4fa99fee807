import type { StoreId } from "@quorate/synod";

/**
 * Rendezvous hashing: `rankOf(key)` is the number of stores that rank before `self` for the key. Nodes with the same
 * list of stores agree on the ranks, and adding or removing a store moves few keys.
 */
export function createRendezvousRanker(stores: readonly StoreId[], self: StoreId): (key: string) => number {
  const own = hashString(self);
  const others = stores.filter((store) => store !== self).map(hashString);
  return (key) => {
    const hash = hashString(key);
    const score = mixHashes(hash, own);
    return others.filter((other) => mixHashes(hash, other) > score).length;
  };
}

/** FNV-1a over UTF-16 units. */
function hashString(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return hash >>> 0;
}

function mixHashes(key: number, store: number): number {
  let hash = Math.imul(key ^ store, 0x21f0aaad);
  hash = Math.imul(hash ^ (hash >>> 15), 0x735a2d97);
  return (hash ^ (hash >>> 15)) >>> 0;
}
