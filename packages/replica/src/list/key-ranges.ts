import type { KeyRange } from "../api/listing.ts";
import { compareKeys } from "../encoding/keys.ts";
import { findFirstIndex } from "../encoding/search.ts";

/** The keys that a list covers: sorted, disjoint ranges, of which there is usually one. */
export class KeyRanges {
  readonly parts: readonly KeyRange[];

  constructor(parts: readonly KeyRange[]) {
    this.parts = parts.filter(({ from, end }) => end === undefined || compareKeys(from, end) < 0);
  }

  /** The smallest range that contains all parts. */
  get cover(): KeyRange {
    const [first, last] = [this.parts[0], this.parts.at(-1)];
    return first === undefined || last === undefined ? { from: "", end: "" } : { from: first.from, end: last.end };
  }

  /** An estimate of the heap that the bounds take. */
  get bytes(): number {
    return this.parts.reduce((sum, { from, end }) => sum + 100 + 2 * (from.length + (end?.length ?? 0)), 0);
  }

  has(key: string): boolean {
    const part = this.parts[this.#indexFrom(key)];
    return part !== undefined && compareKeys(part.from, key) <= 0;
  }

  /** Returns the contained ones of some items that are sorted by key. A single range needs no test of each. */
  select<Item>(sorted: readonly Item[], keyOf: (item: Item) => string): readonly Item[] {
    if (this.parts.length > 1) return sorted.filter((item) => this.has(keyOf(item)));
    const indexOf = (bound: string) =>
      findFirstIndex(sorted.length, (at) => compareKeys(keyOf(sorted[at] as Item), bound) >= 0);
    const { from, end } = this.cover;
    return sorted.slice(indexOf(from), end === undefined ? undefined : indexOf(end));
  }

  /** Returns the lowest contained key that is not below `key`. */
  firstFrom(key: string): string | undefined {
    const part = this.parts[this.#indexFrom(key)];
    return part && (compareKeys(part.from, key) > 0 ? part.from : key);
  }

  /** Returns the exclusive upper bound of the contained keys below `end`. It is "" if there are none. */
  endBelow(end: string): string {
    const index = this.#indexFrom(end);
    const part = this.parts[index];
    return part !== undefined && compareKeys(part.from, end) < 0 ? end : (this.parts[index - 1]?.end ?? "");
  }

  /** Returns the keys that also lie in a range. */
  within(range: KeyRange): KeyRanges {
    return new KeyRanges(this.parts.map((part) => intersectionOf(part, range)));
  }

  /** Returns the index of the first part that ends above a key. */
  #indexFrom(key: string): number {
    return findFirstIndex(this.parts.length, (index) => {
      const { end } = this.parts[index] as KeyRange;
      return end === undefined || compareKeys(end, key) > 0;
    });
  }
}

function intersectionOf(a: KeyRange, b: KeyRange): KeyRange {
  const from = compareKeys(a.from, b.from) >= 0 ? a.from : b.from;
  if (a.end === undefined || b.end === undefined) return { from, end: a.end ?? b.end };
  return { from, end: compareKeys(a.end, b.end) <= 0 ? a.end : b.end };
}

export function overlaps(a: KeyRange, b: KeyRange): boolean {
  const { from, end } = intersectionOf(a, b);
  return end === undefined || compareKeys(from, end) < 0;
}

export function containsRange(outer: KeyRange, inner: KeyRange): boolean {
  const { from, end } = intersectionOf(outer, inner);
  return from === inner.from && end === inner.end;
}
