import type { Register } from "@quorate/synod";
import type { AcceptorStore } from "../api/ports.ts";
import type { RegisterCache } from "../cache/register-cache.ts";
import { configurationKey } from "../encoding/keys.ts";
import type { QueueEntry } from "./request-queue.ts";
import { requiredKeysOf } from "./vote.ts";

/**
 * The registers read for a batch. Those in `uncached` are only overwritten with values copied from other members, and
 * caching them would evict registers that are in use.
 */
export interface LoadedRegisters {
  readonly loaded: ReadonlyMap<string, Register | undefined>;
  readonly uncached: ReadonlySet<string>;
  /** How many of the first entries have all their registers; at least one. The others must wait for a later batch. */
  readonly count: number;
}

/** A small request may need a large register, and only the read reveals its size. */
export interface LoadLimits {
  readonly keysPerRead: number;
  /** No further entry joins the batch once the loaded values exceed this size. */
  readonly bytesMax: number;
}

/** Loads the uncached registers that the entries of a batch need, in order, as far as the limits allow. */
export async function loadRegisters(
  store: AcceptorStore,
  cache: RegisterCache,
  entries: readonly QueueEntry[],
  { keysPerRead, bytesMax }: LoadLimits,
): Promise<LoadedRegisters> {
  const { wanted, uncached, ends } = findMissingKeys(cache, entries);
  const loaded = new Map<string, Register | undefined>();
  for (let bytes = 0; loaded.size < wanted.length;) {
    if (bytes > bytesMax && loaded.size >= (ends[0] as number))
      return { loaded, uncached, count: ends.findIndex((end) => end > loaded.size) };
    const keys = wanted.slice(loaded.size, loaded.size + keysPerRead);
    const registers = await store.get(keys);
    keys.forEach((key, at) => {
      loaded.set(key, registers[at]);
      bytes += registers[at]?.value?.length ?? 0;
    });
  }
  return { loaded, uncached, count: entries.length };
}

/** The entries up to index `i` need the first `ends[i]` keys of `wanted`. */
function findMissingKeys(cache: RegisterCache, entries: readonly QueueEntry[]) {
  const wanted = new Set<string>();
  const uncached = new Set<string>();
  // Adoption writes the configuration register, although the request does not contain its key.
  if (!cache.has(configurationKey)) wanted.add(configurationKey);
  const ends = entries.map((entry) => {
    const bypassesCache = entry.kind === "asked" ? entry.body.kind === "fill" : entry.bypassesCache;
    for (const key of entry.kind === "asked" ? requiredKeysOf(entry.body) : entry.keys) {
      if (cache.has(key)) continue;
      if (!bypassesCache) uncached.delete(key);
      else if (!wanted.has(key)) uncached.add(key);
      wanted.add(key);
    }
    return wanted.size;
  });
  return { wanted: [...wanted], uncached, ends };
}
