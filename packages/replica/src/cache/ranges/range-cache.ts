import type { Register } from "@quorate/synod";
import { compareKeys, isInRange, keyAfter } from "../../encoding/keys.ts";
import { findFirstIndex } from "../../encoding/search.ts";
import { addToChecksum, emptySum, hashKeyAndBallot } from "../../encoding/digest.ts";
import { type CachedPage, DeletedPages } from "./deleted-pages.ts";

type Entry = readonly [key: string, register: Register];

/** A cached range: all registers with a value in [`from`, `end`). An undefined `end` is unbounded. */
interface CachedRange {
  readonly from: string;
  end: string | undefined;
  entries: Entry[];
  /** The hash of each entry (see `digest.ts`). */
  hashes: number[];
  usedAt: number;
}

/** Selects the registers above `after` and below `end`, until either limit is reached. */
export interface RangeQuery {
  readonly after: string;
  readonly end: string | undefined;
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/** The writes that a store read in progress may miss. */
type MissedWrites = Map<string, Register | undefined>;

/** The approximate memory per entry besides its key and value, including the data that listings cache for it. */
const entryBytes = 800;

/**
 * The maximum number of writes between two uses of the cache. Beyond that, rereading the store is cheaper than applying them.
 */
const queuedWritesMax = 4_096;

/** The maximum number of cached ranges. The byte limit is not enough, because empty ranges use no bytes. */
const rangesMax = 256;

/** A cached range with more entries is truncated, because an insertion shifts all later entries. */
const rangeEntriesMax = 8_192;

/**
 * Caches the durable content of some ranges, so that listing them needs no disk reads. Writes are only recorded, and
 * applied by the next listing of a cached range, or when they no longer fit into the cache.
 */
export class RangeCache {
  readonly deleted: DeletedPages = new DeletedPages();
  readonly #bytesMax: number;
  readonly #onBytes: (bytes: number) => void;
  /** The cached ranges, sorted and non-overlapping. */
  #ranges: CachedRange[] = [];
  #bytes = 0;
  #written: (readonly [string, Register | undefined])[] = [];
  #writtenBytes = 0;
  #writesSinceUse = 0;
  readonly #pendingReads = new Set<MissedWrites>();
  #uses = 0;

  /** `onBytes` is called with the cache's memory usage whenever it changes. */
  constructor(bytesMax: number, onBytes: (bytes: number) => void) {
    this.#bytesMax = bytesMax;
    this.#onBytes = onBytes;
  }

  /** Called after a register was durably written or removed. */
  written(key: string, register: Register | undefined): void {
    this.deleted.written(key);
    for (const written of this.#pendingReads) written.set(key, register);
    // A queued write is also applied to a range that is cached later, so the writes after it must follow.
    if (this.#ranges.length === 0 && this.#written.length === 0) return;
    if (++this.#writesSinceUse > queuedWritesMax) return this.#clear();
    this.#written.push([key, register]);
    this.#writtenBytes += key.length + (register?.value?.length ?? 0);
    this.#limitQueuedWrites();
  }

  /** Returns the cached prefix of a range, or undefined if there is none. */
  getPage({ after, end, entriesMax, bytesMax }: RangeQuery): CachedPage | undefined {
    let cursor = keyAfter(after);
    if (this.#rangeOf(cursor) === undefined) return undefined;
    this.#applyQueuedWrites();
    this.#writesSinceUse = 0;
    let index = this.#findRangeIndex(cursor);
    const entries: Entry[] = [];
    let [sum, bytes] = [emptySum, 0];
    for (; ; index++) {
      const range = this.#ranges[index];
      if (range === undefined || !isInRange(cursor, range)) break;
      range.usedAt = ++this.#uses;
      const endIndex = end === undefined ? range.entries.length : lowerBoundIndex(range.entries, end);
      for (let at = lowerBoundIndex(range.entries, cursor); at < endIndex; at++) {
        const entry = range.entries[at] as Entry;
        bytes += bytesOf(entry);
        if (entries.length > 0 && (entries.length === entriesMax || bytes > bytesMax)) {
          return { entries, sum, upTo: entries.at(-1)?.[0] };
        }
        entries.push(entry);
        sum = addToChecksum(sum, range.hashes[at] as number);
      }
      const isComplete = range.end === undefined || (end !== undefined && compareKeys(range.end, end) >= 0);
      if (isComplete) return { entries, sum, upTo: undefined };
      cursor = range.end as string;
    }
    return entries.length === 0 ? undefined : { entries, sum, upTo: entries.at(-1)?.[0] };
  }

  /** Call this before reading from the store. The returned function caches the result, and returns its checksum. */
  beginRead(): (after: string, end: string | undefined, entries: readonly Entry[]) => number {
    const read: MissedWrites = new Map();
    this.#pendingReads.add(read);
    return (after, end, entries) => {
      this.#pendingReads.delete(read);
      const hashes = entries.map(hashOfEntry);
      const sum = hashes.reduce(addToChecksum, emptySum);
      this.#insertRange({ from: keyAfter(after), end, entries: [...entries], hashes, usedAt: ++this.#uses }, read);
      return sum;
    };
  }

  #insertRange(range: CachedRange, written: MissedWrites): void {
    const { from, end } = range;
    // Skip an empty range, because lookups would find it instead of the cached range that contains its start key.
    if (end !== undefined && compareKeys(from, end) >= 0) return;
    this.#clearInterval(from, end);
    this.#ranges.splice(this.#findRangeIndex(from) + 1, 0, range);
    this.#bytes += weightOf(range.entries);
    for (const [key, register] of written) this.#updateEntry(key, register);
    this.#evictToLimit();
    this.#limitQueuedWrites();
  }

  /** Applying the writes releases the values that were overwritten or lie outside the cached ranges. */
  #limitQueuedWrites(): void {
    if (this.#bytes + this.#writtenBytes > this.#bytesMax) this.#applyQueuedWrites();
  }

  #evictToLimit(): void {
    while (this.#bytes > this.#bytesMax || this.#ranges.length > rangesMax)
      this.#dropRange(leastRecentlyUsed(this.#ranges));
    this.#onBytes(this.#bytes);
  }

  /** Clears an interval: cached ranges inside it are removed, and overlapping ones are truncated or removed. */
  #clearInterval(from: string, end: string | undefined): void {
    const isDisjoint = (range: CachedRange): boolean =>
      (range.end !== undefined && compareKeys(range.end, from) <= 0) ||
      (end !== undefined && compareKeys(range.from, end) >= 0);
    const last = end === undefined ? this.#ranges.length : this.#findRangeIndex(end);
    const candidates = this.#ranges.slice(Math.max(0, this.#findRangeIndex(from)), last + 1);
    for (const range of candidates.filter((each) => !isDisjoint(each))) {
      if (compareKeys(range.from, from) < 0) this.#truncate(range, from);
      else this.#dropRange(range);
    }
  }

  #truncate(range: CachedRange, end: string): void {
    const keptCount = lowerBoundIndex(range.entries, end);
    this.#bytes -= weightOf(range.entries.splice(keptCount));
    range.hashes.length = keptCount;
    range.end = end;
  }

  #dropRange(range: CachedRange): void {
    this.#ranges.splice(this.#ranges.indexOf(range), 1);
    this.#bytes -= weightOf(range.entries);
  }

  #clear(): void {
    this.#ranges = [];
    this.#written = [];
    this.#writtenBytes = 0;
    this.#writesSinceUse = 0;
    this.#bytes = 0;
    this.#onBytes(0);
  }

  #applyQueuedWrites(): void {
    const written = this.#written;
    if (written.length === 0) return;
    this.#written = [];
    this.#writtenBytes = 0;
    for (const [key, register] of written) this.#updateEntry(key, register);
    this.#evictToLimit();
  }

  #updateEntry(key: string, register: Register | undefined): void {
    const range = this.#rangeOf(key);
    if (range === undefined) return;
    const { entries, hashes } = range;
    const at = lowerBoundIndex(entries, key);
    // Registers that hold only a promise, or were garbage-collected, are not cached.
    const added: Entry[] = register?.value === undefined ? [] : [[key, register]];
    const replaced = entries.splice(at, entries[at]?.[0] === key ? 1 : 0, ...added);
    hashes.splice(at, replaced.length, ...added.map(hashOfEntry));
    this.#bytes += weightOf(added) - weightOf(replaced);
    if (added.length > 0 && entries.length > rangeEntriesMax)
      this.#truncate(range, (entries[rangeEntriesMax / 2] as Entry)[0]);
  }

  #rangeOf(key: string): CachedRange | undefined {
    const range = this.#ranges[this.#findRangeIndex(key)];
    return range !== undefined && isInRange(key, range) ? range : undefined;
  }

  /** Returns the index of the last cached range that starts at or before a key, or -1 if there is none. */
  #findRangeIndex(key: string): number {
    const ranges = this.#ranges;
    return findFirstIndex(ranges.length, (index) => compareKeys((ranges[index] as CachedRange).from, key) > 0) - 1;
  }
}

/** Returns the index of the first entry that is not below a key. */
function lowerBoundIndex(entries: readonly Entry[], key: string): number {
  return findFirstIndex(entries.length, (index) => compareKeys((entries[index] as Entry)[0], key) >= 0);
}

function leastRecentlyUsed(ranges: readonly CachedRange[]): CachedRange {
  return ranges.reduce((least, each) => (each.usedAt < least.usedAt ? each : least));
}

export function hashOfEntry([key, { accepted }]: Entry): number {
  return hashKeyAndBallot(key, accepted);
}

function bytesOf([key, { value }]: Entry): number {
  return entryBytes + 2 * key.length + (value?.length ?? 0);
}

function weightOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, entry) => sum + bytesOf(entry), 0);
}
