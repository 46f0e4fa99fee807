import type { Register } from "@quorate/synod";
import { compareKeys } from "../content/keys.ts";
import { isInRange, keyAfter } from "../content/ranges.ts";
import { firstPlace } from "../content/search.ts";
import { added, emptySum, hashOf } from "../content/sum.ts";

type Entry = readonly [key: string, register: Register];

/** A cached range: all registers with a value in [`from`, `end`). An undefined `end` is unbounded. */
interface Stretch {
  readonly from: string;
  end: string | undefined;
  entries: Entry[];
  /** The hash of each entry (see `checksum.ts`). */
  hashes: number[];
  usedAt: number;
}

/** Selects the registers above `after` and below `end`, until either limit is reached. */
export interface Part {
  readonly after: string;
  readonly end: string | undefined;
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/** Registers with values, in key order, and their checksum. */
export interface KnownPage {
  readonly entries: readonly Entry[];
  readonly sum: number;
  /** The last key that the page covers, or undefined if it covers the entire requested range. */
  readonly upTo: string | undefined;
}

/** A store read in progress, and the concurrent writes that it may miss. */
interface Reading {
  readonly written: Map<string, Register | undefined>;
}

/** The approximate memory per entry besides its key and value, including the data that listings cache for it. */
const entryBytes = 800;

/**
 * The maximum number of writes queued for the next listing. Beyond that, rereading the store is cheaper than applying
 * them.
 */
const writtenMax = 4_096;

/** The maximum number of cached ranges. The byte limit is not enough, because empty ranges use no bytes. */
const stretchesMax = 256;

/** A cached range with more entries is truncated, because an insertion shifts all later entries. */
const stretchMax = 8_192;

/**
 * Caches the durable content of some ranges, so that listing them needs no disk reads. Writes are only recorded, and
 * applied by the next listing.
 */
export class RangeCache {
  readonly #bytesMax: number;
  readonly #onBytes: (bytes: number) => void;
  /** The cached ranges, sorted and non-overlapping. */
  #stretches: Stretch[] = [];
  #bytes = 0;
  #written: (readonly [string, Register | undefined])[] = [];
  readonly #readings = new Set<Reading>();
  #uses = 0;

  /** `onBytes` is called with the cache's memory usage whenever it changes. */
  constructor(bytesMax: number, onBytes: (bytes: number) => void) {
    this.#bytesMax = bytesMax;
    this.#onBytes = onBytes;
  }

  /** Called after a register was durably written or removed. */
  written(key: string, register: Register | undefined): void {
    for (const { written } of this.#readings) written.set(key, register);
    if (this.#stretches.length === 0) return;
    if (this.#written.push([key, register]) > writtenMax) this.#forget();
  }

  /** Returns the cached prefix of a range, or undefined if there is none. */
  page({ after, end, entriesMax, bytesMax }: Part): KnownPage | undefined {
    this.#catchUp();
    let place = keyAfter(after);
    let index = this.#indexOf(place);
    const entries: Entry[] = [];
    let [sum, bytes] = [emptySum, 0];
    for (; ; index++) {
      const stretch = this.#stretches[index];
      if (stretch === undefined || !isInRange(place, stretch)) break;
      stretch.usedAt = ++this.#uses;
      const behind = end === undefined ? stretch.entries.length : firstFrom(stretch.entries, end);
      for (let at = firstFrom(stretch.entries, place); at < behind; at++) {
        const entry = stretch.entries[at] as Entry;
        bytes += bytesOf(entry);
        if (entries.length > 0 && (entries.length === entriesMax || bytes > bytesMax)) {
          return { entries, sum, upTo: entries.at(-1)?.[0] };
        }
        entries.push(entry);
        sum = added(sum, stretch.hashes[at] as number);
      }
      const isWhole = stretch.end === undefined || (end !== undefined && compareKeys(stretch.end, end) >= 0);
      if (isWhole) return { entries, sum, upTo: undefined };
      place = stretch.end as string;
    }
    return entries.length === 0 ? undefined : { entries, sum, upTo: entries.at(-1)?.[0] };
  }

  /** Call this before reading from the store. The returned function caches the result. */
  reading(): (after: string, end: string | undefined, entries: readonly Entry[]) => void {
    const reading: Reading = { written: new Map() };
    this.#readings.add(reading);
    return (after, end, entries) => {
      this.#readings.delete(reading);
      this.#catchUp();
      this.#keep({ from: keyAfter(after), end, entries, written: reading.written });
    };
  }

  #keep({
    from,
    end,
    entries,
    written,
  }: Pick<Stretch, "from" | "end"> & {
    readonly entries: readonly Entry[];
    readonly written: ReadonlyMap<string, Register | undefined>;
  }): void {
    // An empty range would shadow the one that contains it.
    if (end !== undefined && compareKeys(from, end) >= 0) return;
    this.#cut(from, end);
    const stretch = { from, end, entries: [...entries], hashes: entries.map(hashOfEntry), usedAt: ++this.#uses };
    this.#stretches.splice(this.#indexOf(from) + 1, 0, stretch);
    this.#bytes += weightOf(stretch.entries);
    for (const [key, register] of written) this.#put(key, register);
    this.#settle();
  }

  #settle(): void {
    while (this.#bytes > this.#bytesMax || this.#stretches.length > stretchesMax)
      this.#drop(leastUsed(this.#stretches));
    this.#onBytes(this.#bytes);
  }

  /** Clears an interval: cached ranges inside it are removed, and overlapping ones are truncated or removed. */
  #cut(from: string, end: string | undefined): void {
    const isApart = (stretch: Stretch): boolean =>
      (stretch.end !== undefined && compareKeys(stretch.end, from) <= 0) ||
      (end !== undefined && compareKeys(stretch.from, end) >= 0);
    for (const stretch of this.#stretches.filter((each) => !isApart(each))) {
      if (compareKeys(stretch.from, from) < 0) this.#shorten(stretch, from);
      else this.#drop(stretch);
    }
  }

  #shorten(stretch: Stretch, end: string): void {
    const left = firstFrom(stretch.entries, end);
    this.#bytes -= weightOf(stretch.entries.splice(left));
    stretch.hashes.length = left;
    stretch.end = end;
  }

  #drop(stretch: Stretch): void {
    this.#stretches.splice(this.#stretches.indexOf(stretch), 1);
    this.#bytes -= weightOf(stretch.entries);
  }

  #forget(): void {
    this.#stretches = [];
    this.#written = [];
    this.#bytes = 0;
    this.#onBytes(0);
  }

  #catchUp(): void {
    const written = this.#written;
    if (written.length === 0) return;
    this.#written = [];
    for (const [key, register] of written) this.#put(key, register);
    this.#settle();
  }

  #put(key: string, register: Register | undefined): void {
    const stretch = this.#stretches[this.#indexOf(key)];
    if (stretch === undefined || !isInRange(key, stretch)) return;
    const { entries, hashes } = stretch;
    const at = firstFrom(entries, key);
    const before = entries[at]?.[0] === key ? entries[at] : undefined;
    if (before !== undefined) this.#bytes -= bytesOf(before);
    if (register?.value === undefined) {
      // Bare promises and collected registers are not cached.
      if (before === undefined) return;
      entries.splice(at, 1);
      hashes.splice(at, 1);
      return;
    }
    const entry: Entry = [key, register];
    this.#bytes += bytesOf(entry);
    entries.splice(at, before === undefined ? 0 : 1, entry);
    hashes.splice(at, before === undefined ? 0 : 1, hashOfEntry(entry));
    if (entries.length > stretchMax) this.#shorten(stretch, (entries[stretchMax / 2] as Entry)[0]);
  }

  /** Returns the index of the last cached range that starts at or before a key, or -1 if there is none. */
  #indexOf(key: string): number {
    const stretches = this.#stretches;
    return firstPlace(stretches.length, (place) => compareKeys((stretches[place] as Stretch).from, key) > 0) - 1;
  }
}

/** Returns the index of the first entry that is not below a key. */
function firstFrom(entries: readonly Entry[], key: string): number {
  return firstPlace(entries.length, (place) => compareKeys((entries[place] as Entry)[0], key) >= 0);
}

function leastUsed(stretches: readonly Stretch[]): Stretch {
  return stretches.reduce((least, each) => (each.usedAt < least.usedAt ? each : least));
}

function hashOfEntry([key, { accepted }]: Entry): number {
  return hashOf(key, accepted);
}

function bytesOf([key, { value }]: Entry): number {
  return entryBytes + 2 * key.length + (value?.length ?? 0);
}

function weightOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, entry) => sum + bytesOf(entry), 0);
}
