const mebibyte = 1024 ** 2;

/** How many bytes of tables may be compacted per byte freed. Tables often hold several versions of a freed value. */
const workFactor = 8;
/** A compaction costs several syncs, so it must free at least this much. */
const freedBytesMin = 4 * mebibyte;
/** LevelDB rewrites whole tables on every level, so even a narrow range of a large store can cost about this much. */
const overheadBytes = 128 * mebibyte;
/** Ranges are combined up to this size. A compaction cannot be interrupted, so `close` waits for it. */
const stepBytesMax = 256 * mebibyte;
/** At `rangesMax`, neighbors are merged into at most `2 * shares + 1` ranges of similar weight. */
const rangesMax = 1024;
const shares = 128;

/** An inclusive range of LevelDB keys and the bytes freed in it. Keys are Latin-1 strings, which sort like the bytes. */
export interface FreedRange {
  readonly from: string;
  readonly to: string;
  readonly bytes: number;
}

/** Returns the bytes that tables hold below a key. */
export type OffsetOf = (key: string) => Promise<number>;

interface LocatedRange extends FreedRange {
  readonly start: number;
  readonly end: number;
}

/** Tracks where data was freed, in bounded memory, and selects the ranges that are worth compacting. */
export class FreedRanges {
  #ranges: FreedRange[] = [];

  add(range: FreedRange): void {
    if (this.#ranges.push(range) >= rangesMax) this.#ranges = mergeNeighbors(this.#ranges);
  }

  /** Removes and returns the range whose freed bytes exceed the cost of its compaction by the most, if there is one. */
  async takeDue(storeBytes: number, offsetOf: OffsetOf): Promise<FreedRange | undefined> {
    if (surplus(totalBytes(this.#ranges), 0, storeBytes) < 0) return undefined;
    // Ranges that are added meanwhile must not be merged with those being measured.
    const ranges = mergeNeighbors(this.#ranges.splice(0));
    // In a small store, every range has the same cost.
    if (storeBytes <= overheadBytes) return ranges.reduce(join);
    try {
      const located: LocatedRange[] = [];
      for (const range of ranges) {
        located.push({ ...range, start: await offsetOf(range.from), end: await offsetOf(`${range.to}\0`) });
      }
      const { first, count } = findBestRun(located, storeBytes);
      return count === 0 ? undefined : ranges.splice(first, count).reduce(join);
    } finally {
      for (const range of ranges) this.add(range);
    }
  }
}

/** The rule: a range is due for compaction unless this is negative. */
function surplus(freedBytes: number, rangeBytes: number, storeBytes: number): number {
  if (freedBytes < freedBytesMin) return -1;
  return workFactor * freedBytes - Math.min(storeBytes, rangeBytes + overheadBytes);
}

function findBestRun(ranges: readonly LocatedRange[], storeBytes: number): { first: number; count: number } {
  let best = { first: 0, count: 0, surplus: 0 };
  for (const [first, { start }] of ranges.entries()) {
    let [count, freedBytes, rangeBytes] = [0, 0, 0];
    for (const { bytes, end } of ranges.slice(first)) {
      freedBytes += bytes;
      rangeBytes = Math.max(rangeBytes, end - start);
      if (++count > 1 && rangeBytes > stepBytesMax) break;
      const found = surplus(freedBytes, rangeBytes, storeBytes);
      if (found >= best.surplus) best = { first, count, surplus: found };
    }
  }
  return best;
}

function mergeNeighbors(ranges: readonly FreedRange[]): FreedRange[] {
  const bytesMax = totalBytes(ranges) / shares;
  const merged: FreedRange[] = [];
  for (const range of ranges.toSorted((a, b) => (a.from < b.from ? -1 : Number(a.from > b.from)))) {
    const last = merged.at(-1);
    if (last !== undefined && last.bytes + range.bytes <= bytesMax) merged[merged.length - 1] = join(last, range);
    else merged.push(range);
  }
  return merged;
}

function join(first: FreedRange, next: FreedRange): FreedRange {
  return { from: first.from, to: next.to > first.to ? next.to : first.to, bytes: first.bytes + next.bytes };
}

function totalBytes(ranges: readonly FreedRange[]): number {
  return ranges.reduce((sum, { bytes }) => sum + bytes, 0);
}
