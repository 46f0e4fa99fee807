import { MultiMap } from "@quorate/primitives";
import type { KeyRange } from "../api/listing.ts";
import { compareKeys, isInRange, keyAfter } from "../encoding/keys.ts";
import { findFirstIndex } from "../encoding/search.ts";

interface Entry<Value> {
  readonly range: KeyRange;
  readonly value: Value;
  /** The highest end among this range and all earlier ones. Undefined if any of them is unbounded. */
  maxEnd: string | undefined;
}

/** Finds the values of the ranges that contain a key, without scanning all ranges. */
export class RangeIndex<Value> {
  /** The ranges that contain a single key, indexed by that key. */
  readonly #single = new MultiMap<string, Value>();
  /** All other ranges, sorted by their first key. */
  readonly #wide: Entry<Value>[] = [];

  /** Adds a value. Several values may have the same range. */
  add(range: KeyRange, value: Value): void {
    if (isSingleKeyRange(range)) return this.#single.add(range.from, value);
    const index = this.#firstIndexAbove(range.from);
    this.#wide.splice(index, 0, { range, value, maxEnd: undefined });
    this.#updateMaxEnds(index);
  }

  remove(range: KeyRange, value: Value): void {
    if (isSingleKeyRange(range)) return void this.#single.delete(range.from, value);
    let index = this.#firstIndexAbove(range.from) - 1;
    while (index >= 0 && this.#wide[index]?.value !== value) index--;
    if (index < 0) return;
    this.#wide.splice(index, 1);
    this.#updateMaxEnds(index);
  }

  valuesFor(key: string): readonly Value[] {
    const found = [...this.#single.get(key)];
    if (this.#wide.length === 0) return found;
    for (let index = this.#firstIndexAbove(key) - 1; index >= 0; index--) {
      const { range, value, maxEnd } = this.#wide[index] as Entry<Value>;
      if (maxEnd !== undefined && compareKeys(maxEnd, key) <= 0) break;
      if (isInRange(key, range)) found.push(value);
    }
    return found;
  }

  /** Returns the index of the first range that starts above the key. */
  #firstIndexAbove(key: string): number {
    const wide = this.#wide;
    return findFirstIndex(wide.length, (position) => compareKeys((wide[position] as Entry<Value>).range.from, key) > 0);
  }

  #updateMaxEnds(start: number): void {
    let maxEnd = start === 0 ? "" : this.#wide[start - 1]?.maxEnd;
    for (let index = start; index < this.#wide.length; index++) {
      const entry = this.#wide[index] as Entry<Value>;
      const { end } = entry.range;
      if (maxEnd !== undefined && (end === undefined || compareKeys(end, maxEnd) > 0)) maxEnd = end;
      // The later entries depend only on this one. Visiting them would make closing many watches quadratic.
      if (index > start && entry.maxEnd === maxEnd) return;
      entry.maxEnd = maxEnd;
    }
  }
}

/** Returns the smallest range that contains both ranges. */
export function coveringRangeOf(a: KeyRange, b: KeyRange): KeyRange {
  const from = compareKeys(a.from, b.from) <= 0 ? a.from : b.from;
  if (a.end === undefined || b.end === undefined) return { from, end: undefined };
  return { from, end: compareKeys(a.end, b.end) >= 0 ? a.end : b.end };
}

/** Returns whether a range contains exactly one possible key. */
export function isSingleKeyRange({ from, end }: KeyRange): boolean {
  return end === keyAfter(from);
}
