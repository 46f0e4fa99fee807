import { crc32 } from "node:zlib";
import type { Replica } from "@quorate/replica";
import { decodeJson, encodeJson } from "../base/commands.ts";
import { type Lock, type PageIndex, type QueueEntry, parseLock, timePrefix } from "../leases/content.ts";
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

// The registers that hold the pages of long wait queues. A page is written before its lock lists it, is never modified, and
// is deleted only when its lock can never list it again (R73).

export const pagePrefix: string = `${timePrefix}lock-page/`;

/** The stored form of a page. */
export interface Page {
  /** The register of the lock. */
  readonly lock: string;
  /** The lock's generation for which the page was written. See {@link Lock.generation}. */
  readonly generation: number;
  /** The fencing tokens are relative to that of the first entry. */
  readonly places: readonly QueueEntry[];
}

export async function writePage(replica: Replica, id: string, page: Page, deadline: number): Promise<void> {
  const payload = encodeJson(page);
  await replica.change(pagePrefix + id, () => ({ kind: "write", payload, output: undefined }), deadline);
}

export async function deletePage(replica: Replica, id: string, deadline: number): Promise<void> {
  await replica.change(pagePrefix + id, () => ({ kind: "delete", output: undefined }), deadline);
}

export async function readPage(replica: Replica, id: string, deadline: number): Promise<Page | undefined> {
  const current = await replica.read(pagePrefix + id, deadline);
  return current && decodeJson<Page>(current.payload);
}

/** Reads pages that a lock has listed. A deleted page reads as empty, which is harmless because the lock no longer lists it. */
export async function readPages(replica: Replica, ids: readonly string[], deadline: number): Promise<Pages> {
  const read = ids.map(async (id) => [id, (await readPage(replica, id, deadline))?.places ?? []] as const);
  return Object.fromEntries(await Promise.all(read));
}

/** The whole wait queue, as of `lock` or a later state of its register. */
export async function readFullQueue(
  replica: Replica,
  register: string,
  lock: Lock,
  deadline: number,
): Promise<readonly QueueEntry[]> {
  const ids = lock.pages?.map(({ id }) => id) ?? [];
  const pages = await readPages(replica, ids, deadline);
  if (ids.some((id) => pages[id]?.length === 0)) {
    const later = parseLock(await replica.read(register, deadline));
    const hasMoved = ids.some((id) => later.pages?.some((page) => page.id === id) !== true);
    if (hasMoved) return await readFullQueue(replica, register, later, deadline);
  }
  return withPagesLoaded(lock, ids, pages).places;
}
