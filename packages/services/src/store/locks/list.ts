import type { Listing } from "@quorate/replica";
import { keyAfter } from "@quorate/replica/internal";
import { endOf } from "../auth/readable-ranges.ts";
import type { Span } from "../auth/rights.ts";
import { keyPrefix } from "../kv/list.ts";
import { type Lease, belongsToGrant, lockPrefix, parseLock } from "../leases/content.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import { readFullQueue } from "./queue-pages.ts";

/** Yields the names of the locks within a key or prefix that the lease holds or waits for. */
export async function* listLocksOfLease(
  node: LeaseContext,
  id: string,
  lease: Lease,
  span: Span,
  deadline: number,
): AsyncGenerator<string> {
  const first = lockPrefix + span.on.slice(keyPrefix.length);
  const end = endOf({ ...span, on: first });
  for (let from: string | undefined = first; from !== undefined;) {
    const query = { from, end, entriesMax: 1_000, bytesMax: 1024 * 1024, keysOnly: false };
    const page: Listing = await node.replica().list(query, deadline);
    for (const { key, current } of page.entries) {
      const places = await readFullQueue(node.replica(), key, parseLock(current), deadline);
      const hasEntry = places.some((entry) => entry.lease === id && belongsToGrant(entry, lease));
      if (hasEntry) yield key.slice(lockPrefix.length);
    }
    from = page.next === undefined ? undefined : keyAfter(page.next);
  }
}
