import type { Register } from "@quorate/synod";
import { compareKeys } from "../content/keys.ts";
import { isInRange, keyAfter } from "../content/ranges.ts";
import { firstPlace } from "../content/search.ts";
import { added, emptySum, hashOf } from "../content/sum.ts";

type Entry = readonly [key: string, register: Register];

/** All registers with a value from `from` on and below `end`; without an end, all that follow. */
interface Stretch {
  readonly from: string;
  end: string | undefined;
  entries: Entry[];
  /** The hash of each entry (see `sum.ts`). */
  hashes: number[];
  usedAt: number;
}

/** Which registers are wanted: those above `after` and below `end`, up to the first limit. */
export interface Part {
  readonly after: string;
  readonly end: string | undefined;
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/** Registers with values, in order, and what they add up to. */
export interface KnownPage {
  readonly entries: readonly Entry[];
  readonly sum: number;
  /** The last key up to which they are all there are; undefined if they are all that was asked for. */
  readonly upTo: string | undefined;
}

/** A part that is being read from the store. What is written meanwhile may be missing in it. */
interface Reading {
  readonly written: Map<string, Register | undefined>;
}

/** About what an entry takes beside its key and value, with what lists remember of it. */
const entryBytes = 800;

/** Writes that wait for the next list. After more of them, reading from the store costs less than keeping up. */
const writtenMax = 4_096;

/** Stretches that are kept, however little they hold: ranges without a key come in any number. */
const stretchesMax = 256;

/** A stretch that grew beyond it is cut: what is inserted into it moves all that follows. */
const stretchMax = 8_192;

/**
 * Caches the durable content of some ranges, so that listing them needs no disk reads. Writes are only recorded, and
 * applied by the next listing.
 */
export class RangeCache {
  readonly #bytesMax: number;
  readonly #onBytes: (bytes: number) => void;
  /** In order; none overlaps another. */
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

  /** A register was written or removed, durably. */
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

  /** A part is about to be read from the store. What comes of it is to be kept by the function returned. */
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
    // An empty one would hide the one around it.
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
      // A bare promise is no entry, nor is what was collected.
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

  /** The last stretch that begins at or before a key; -1 if there is none. */
  #indexOf(key: string): number {
    const stretches = this.#stretches;
    return firstPlace(stretches.length, (place) => compareKeys((stretches[place] as Stretch).from, key) > 0) - 1;
  }
}

/** The position of the first entry that is not below a key. */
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
