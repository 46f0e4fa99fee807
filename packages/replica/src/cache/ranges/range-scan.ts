import type { ScanPage } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import type { FencedBody } from "../../api/frame.ts";
import type { AcceptorStore } from "../../api/ports.ts";
import { compareKeys, isInRange, keyAfter } from "../../encoding/keys.ts";
import { addToChecksum, emptySum, joinChecksums } from "../../encoding/digest.ts";
import { type CachedPage, type DeletedPages, isAllDeleted } from "./deleted-pages.ts";
import { type RangeQuery, type RangeCache, hashOfEntry } from "./range-cache.ts";

type ScanBody = Extract<FencedBody, { readonly kind: "scan" }>;
type ScanQuery = { readonly [Field in keyof ScanBody]?: ScanBody[Field] | undefined };

/** The store and the range cache from which a scan reads, and its page limits. */
export interface StoreRanges {
  readonly store: Pick<AcceptorStore, "list">;
  readonly ranges: RangeCache;
  readonly pageEntriesMax: number;
  readonly pageBytesMax: number;
  /** Returns the number of registers, excluding the configuration register. */
  readonly total: () => number;
}

/** Like {@link StoreRanges}, but the cache is optional, for ranges that are read only once. */
type Source = Omit<StoreRanges, "ranges"> & Partial<Pick<StoreRanges, "ranges">>;

/** The number of extra registers that a store may have and still be compared with the requester's page in one step. */
const extraEntriesMax = 64;

/** The part of a page that the values may fill if they are sent because a checksum differs. */
const mismatchShare = 1 / 16;

/** Limits the reads with which a store confirms a run of tombstones. */
const confirmation = { readsMax: 256, entriesMax: 256 };

/** Returns a store's accepted values for a listing (R21), including those of all requests processed before it. */
export async function scanRange(
  { after = "", end, entriesMax = 1, sum: requesterSum, values }: ScanQuery,
  context: Source,
): Promise<ScanPage> {
  const { pageEntriesMax, pageBytesMax, total } = context;
  const query =
    requesterSum === undefined
      ? { after, end, entriesMax: Math.min(entriesMax, pageEntriesMax), bytesMax: pageBytesMax }
      : // Allow a larger page, because the requester's page was full and the same registers may be slightly larger here.
        { after, end, entriesMax: Math.min(entriesMax, pageEntriesMax) + extraEntriesMax, bytesMax: 2 * pageBytesMax };
  const deleted = context.ranges?.deleted;
  const read = () => readRangePage(query, context);
  const page = await (deleted?.read(after, read) ?? read());
  const { entries, sum, upTo } = page;
  // The requester's checksum may cover a run of tombstones that is longer than a page.
  if (deleted && requesterSum !== undefined && end !== undefined && upTo !== undefined && isAllDeleted(page)) {
    if (requesterSum === (await sumTombstones(after, end, deleted, context)))
      return { keys: [], ballots: [], values: undefined, end: undefined, total: total(), sum: requesterSum };
  }
  const rest = { end: upTo, total: total(), sum };
  if (requesterSum === sum && upTo === undefined) return { keys: [], ballots: [], values: undefined, ...rest };
  // The requester expects a checksum to match, and has no room in its window for a whole page of values (R54).
  let bytesLeft = values && requesterSum !== undefined ? pageBytesMax * mismatchShare : Number.POSITIVE_INFINITY;
  const last = entries.findIndex(([, { value }]) => (bytesLeft -= value?.length ?? 0) < 0);
  const sent = last < 0 ? entries : entries.slice(0, last + 1);
  return {
    keys: sent.map(([key]) => key),
    ballots: sent.map(([, { accepted }]): Ballot => accepted),
    values: values ? sent.map(([, { value }]) => value as Uint8Array) : undefined,
    ...rest,
    end: sent.length < entries.length ? sent.at(-1)?.[0] : upTo,
  };
}

/** Returns the checksum of a range. Undefined if it has a live key, or if too little of it is cached. */
async function sumTombstones(
  start: string,
  end: string,
  deleted: DeletedPages,
  source: Source,
): Promise<number | undefined> {
  let sum = emptySum;
  for (let [after, reads] = [start, 0]; compareKeys(keyAfter(after), end) < 0;) {
    const next = deleted.next(after);
    if (next?.after === after && compareKeys(next.upTo, end) < 0) {
      [sum, after] = [joinChecksums(sum, next.sum), next.upTo];
      continue;
    }
    if (++reads > confirmation.readsMax) return undefined;
    // Stop at the next boundary of a cached page.
    const boundary = next && (compareKeys(after, next.after) < 0 ? next.after : next.upTo);
    const last = boundary !== undefined && compareKeys(boundary, end) < 0 ? boundary : undefined;
    const limits = { entriesMax: confirmation.entriesMax, bytesMax: source.pageBytesMax };
    const query = { after, end: last === undefined ? end : keyAfter(last), ...limits };
    const page = await deleted.read(after, () => readRangePage(query, source), last);
    if (!isAllDeleted(page)) return undefined;
    [sum, after] = [joinChecksums(sum, page.sum), page.upTo ?? last ?? end];
  }
  return sum;
}

async function readRangePage(query: RangeQuery, { store, ranges }: Source): Promise<CachedPage> {
  const cached = ranges?.getPage(query);
  if (cached !== undefined) return cached;
  const { after, end, entriesMax, bytesMax } = query;
  const cacheResult = ranges?.beginRead();
  const { entries: read, last } = await store.list(after, entriesMax, bytesMax, end);
  const lastRead = read.at(-1)?.[0] ?? after;
  const upTo = last || (end !== undefined && compareKeys(lastRead, end) >= 0) ? undefined : lastRead;
  // Registers that have only a promise are not listed.
  const range = { from: keyAfter(after), end };
  const entries = read.filter(([key, { value }]) => value !== undefined && isInRange(key, range));
  const sum = cacheResult?.(after, upTo === undefined ? end : keyAfter(upTo), entries);
  return { entries, sum: sum ?? entries.map(hashOfEntry).reduce(addToChecksum, emptySum), upTo };
}
