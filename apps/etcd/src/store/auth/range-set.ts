import { type KeyRange, endOfKeys } from "../keys.ts";
import { bisect } from "../versions.ts";

/** A union of key ranges. */
export class RangeSet {
  /** Sorted, and with gaps between them. */
  readonly #ranges: { readonly start: string; end: string }[] = [];

  constructor(ranges: readonly KeyRange[]) {
    for (const { start, end = endOfKeys } of ranges.toSorted((a, b) => (a.start < b.start ? -1 : 1))) {
      const last = this.#ranges.at(-1);
      if (last === undefined || last.end < start) this.#ranges.push({ start, end });
      else if (last.end < end) last.end = end;
    }
  }

  has(key: string): boolean {
    return this.#find(key) !== undefined;
  }

  /** An empty range is covered if its start is, which includes every one that etcd permits. */
  covers({ start, end = endOfKeys }: KeyRange): boolean {
    const range = this.#find(start);
    return range !== undefined && end <= range.end;
  }

  #find(key: string): { readonly start: string; readonly end: string } | undefined {
    const range = this.#ranges[bisect(this.#ranges, ({ start }) => start <= key) - 1];
    return range !== undefined && key < range.end ? range : undefined;
  }
}
