import { crc32 } from "node:zlib";
import type { Lock, PageIndex, QueueEntry } from "../leases/content.ts";
import { encodedSizeOf } from "./queue-encoding.ts";

// Every change rewrites the lock's register, so the middle of a long wait queue is moved to immutable pages. The
// register keeps a few bytes per entry and remains the only authority: a page is valid only while the register lists
// it. A change to an entry first moves its page back. Pure.

/** The content of pages, by id. The fencing tokens are relative to the base of the page. */
export type Pages = Readonly<Record<string, readonly QueueEntry[]>>;

/** The number of entries in a page. The same number stays in the register, at the front of the queue. */
export const pageSize = 32;

/** The hash can be short, because a collision costs only the read of a page. */
const hashLength = 3;

/** The number of entries, including the holder. */
export function queueLength({ places, pages = [] }: Lock): number {
  return pages.reduce((sum, { offsets }) => sum + offsets.length, places.length);
}

/** The fencing tokens of all entries, in no particular order. */
export function fencingTokensOf({ places, pages = [] }: Lock): readonly number[] {
  const fences = places.map(({ fence }) => fence);
  for (const { base, offsets } of pages) for (const offset of offsets) fences.push(base + offset);
  return fences;
}

/** The number of entries before the one with this fencing token. */
export function countEntriesAhead(lock: Lock, fence: number): number {
  return fencingTokensOf(lock).filter((each) => each < fence).length;
}

/** The pages that may contain an entry of this holder or waiter. */
export function pagesForWaiter({ pages = [] }: Lock, waiter: Pick<QueueEntry, "lease" | "by">): readonly string[] {
  const hash = hashWaiter(waiter);
  const contains = ({ hashes }: PageIndex): boolean => {
    let at = hashes.indexOf(hash);
    while (at > 0 && at % hashLength !== 0) at = hashes.indexOf(hash, at + 1);
    return at >= 0;
  };
  return pages.filter(contains).map(({ id }) => id);
}

/** The pages that contain one of these fencing tokens. */
export function pagesContainingTokens({ pages = [] }: Lock, fences: ReadonlySet<number>): readonly string[] {
  return pages.filter(({ base, offsets }) => offsets.some((offset) => fences.has(base + offset))).map(({ id }) => id);
}

/** The pages to load so that the register contains the first entry. A page known to be empty does not provide one. */
export function pagesBeforeFirstEntry({ places, pages = [] }: Lock, known: Pages): readonly string[] {
  const first = places[0]?.fence ?? Number.POSITIVE_INFINITY;
  const ahead = pages.filter(({ base }) => base < first).toSorted((a, b) => a.base - b.base);
  const last = ahead.findIndex(({ id }) => known[id]?.length !== 0);
  return (last < 0 ? ahead : ahead.slice(0, last + 1)).map(({ id }) => id);
}

/** The lock with the entries of these pages moved back into its register; the same object if there are none. */
export function withPagesLoaded(lock: Lock, ids: readonly string[], contents: Pages): Lock {
  if (ids.length === 0) return lock;
  const { pages = [] } = lock;
  const loaded = pages.flatMap(({ id, base }) => (ids.includes(id) ? shiftTokens(contents[id] ?? [], base) : []));
  const remaining = pages.filter(({ id }) => !ids.includes(id));
  const places = [...lock.places, ...loaded].toSorted((a, b) => a.fence - b.fence);
  return { ...lock, places, pages: remaining.length === 0 ? undefined : remaining };
}

/** Whether the register has enough entries to fill a page. */
export function needsPaging({ places }: Lock): boolean {
  return places.length >= 2 * pageSize;
}

/** The entries to move out of the register, page by page. */
export function splitIntoPages({ places }: Lock): readonly (readonly QueueEntry[])[] {
  const count = Math.max(0, Math.floor(places.length / pageSize) - 1);
  return Array.from({ length: count }, (_, index) => places.slice((index + 1) * pageSize, (index + 2) * pageSize));
}

/** The entries with their fencing tokens moved by `amount`. */
export function shiftTokens(places: readonly QueueEntry[], amount: number): readonly QueueEntry[] {
  return places.map((entry) => ({ ...entry, fence: entry.fence + amount }));
}

/**
 * Replaces entries with the pages that were written for them, and advances the lock's generation. Here the tokens in
 * `written` are absolute. A page is skipped if one of its entries has changed, left or become the holder since it was
 * copied.
 */
export function withPagesStored(lock: Lock, generation: number, written: Pages): Lock {
  if (generation !== (lock.generation ?? 0) || lock.places.length === 0) return lock;
  const waiters = new Map(lock.places.slice(1).map((entry) => [entry.fence, entry]));
  // The list of requests that claim an entry is the only part of it that changes.
  const isCurrent = ({ fence, requests }: QueueEntry): boolean =>
    waiters.has(fence) && waiters.get(fence)?.requests?.join() === requests?.join();
  const valid = Object.entries(written).filter(([, places]) => places.every(isCurrent));
  const moved = new Set(valid.flatMap(([, places]) => places.map(({ fence }) => fence)));
  const pages = [...(lock.pages ?? []), ...valid.map(([id, places]) => buildPageIndex(id, places))];
  return {
    ...lock,
    places: lock.places.filter(({ fence }) => !moved.has(fence)),
    pages: pages.length === 0 ? undefined : pages,
    generation: generation + 1,
  };
}

function buildPageIndex(id: string, places: readonly QueueEntry[]): PageIndex {
  const base = places[0]?.fence ?? 0;
  return {
    id,
    base,
    offsets: places.map(({ fence }) => fence - base),
    hashes: places.map(hashWaiter).join(""),
    bytes: encodedSizeOf(places),
  };
}

/** Returns a short hash of a waiter's identity. It is part of the stored format, so it must never change. */
function hashWaiter({ lease, by }: Pick<QueueEntry, "lease" | "by">): string {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(crc32(`${lease}/${by}`));
  return bytes.toString("base64url").slice(0, hashLength);
}
