import { mapConcurrently } from "@quorate/primitives";
import type { ListedKey } from "@quorate/protos/codecs";
import { invalidArgument } from "../base/error.ts";
import { awaitLocalRead } from "../base/local-index.ts";
import { type Page, type PageQuery, toListedKey, keyPrefix, listPage } from "../kv/list.ts";
import { parseTtlTag } from "../kv/ttl-tag.ts";
import { ttlRenewalOf } from "../kv/ttl.ts";
import { parseLease, leasePrefix, renewalOf } from "./content.ts";
import type { LeaseContext } from "./permissions.ts";
import { readInBatches } from "./read-each.ts";

/** The maximum number of concurrent reads of the index. */
const readsMax = 64;

/** Lists keys with their remaining TTLs. The TTLs are read after the page, so they are not part of a snapshot. */
export async function listKeysWithTtl(
  node: LeaseContext,
  query: PageQuery & { readonly keysOnly: boolean; readonly keys: readonly string[] },
  deadline: number,
): Promise<Page<ListedKey>> {
  if (query.keysOnly || query.keys.length > 0) {
    throw invalidArgument("withTtl", "`with_ttl` cannot be combined with `keys` or `keys_only`");
  }
  return await listPage(node, { ...query, namespace: keyPrefix }, deadline, async (entries) => {
    const leases = entries.flatMap(({ current: { tag } }) => (parseTtlTag(tag) === undefined ? (tag ?? []) : []));
    const remaining = new Map<string | undefined, number>();
    // A lease lists up to 1,000 keys, so it can be large.
    for await (const { id, ms } of readInBatches([...new Set(leases)], (each) => readLeaseTime(node, each, deadline)))
      remaining.set(id, ms);
    const listing = mapConcurrently(entries, readsMax, async (entry) => {
      const { tag } = entry.current;
      const ownMs = parseTtlTag(tag);
      const ttlMs =
        ownMs === undefined
          ? (remaining.get(tag) ?? 0)
          : remainingTtlMs(await node.ttlExpiry.leftMs(entry.key, ttlRenewalOf(entry.current)), ownMs);
      return { ...toListedKey(entry, false), ttlMs };
    });
    return await awaitLocalRead(node, listing, deadline);
  });
}

/** The remaining time is at least 1, even for a lease that has just ended, because 0 means that a key never expires. */
async function readLeaseTime(node: LeaseContext, id: string, deadline: number) {
  const register = leasePrefix + id;
  const current = await node.replica().read(register, deadline);
  if (current === undefined) return { id, ms: 1, bytes: 0 };
  const lease = parseLease(current);
  const ms = remainingTtlMs(node.leaseExpiry.leftMs(register, renewalOf(current, lease)), lease.ttlMs);
  return { id, ms, bytes: current.payload.length };
}

/** Returns the remaining TTL, which is at least 1. It is the full TTL if the local store has missed the write. */
function remainingTtlMs(leftMs: number | undefined, ttlMs: number): number {
  return Math.max(1, Math.min(ttlMs, Math.round(leftMs ?? ttlMs)));
}
