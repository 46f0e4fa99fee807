import { BoundedMap } from "@quorate/primitives";
import type { IndexEntry, IndexRange } from "../api/local-index.ts";
import { type Span, decodeEntry, higherOf, isBelow, lowerOf, spanOf } from "./positions.ts";
import type { StoredIndex } from "./stored-index.ts";

/** The start of a range's entries. */
interface Head {
  /** The range has no entry below this position. */
  from: string;
  /** While a read is looking for the first entry, the lowest position added since it began. */
  lowestAdded: string | undefined;
}

const headsMax = 1024;

/**
 * Reads entries, and remembers where each range begins. Queues are consumed from the front, and LevelDB steps over every
 * deleted record until it is compacted.
 */
export class RangeReader {
  readonly #stored: Pick<StoredIndex, "records" | "counts">;
  /** By the first possible position of the range. */
  readonly #heads = new BoundedMap<string, Head>(headsMax);

  constructor(stored: Pick<StoredIndex, "records" | "counts">) {
    this.#stored = stored;
  }

  /** Must be called for every new entry. */
  onAdded({ position }: IndexEntry): void {
    if (this.#heads.size === 0) return;
    const queueLength = position.indexOf("\0") + 1;
    for (const length of [queueLength, position.indexOf("\0", queueLength) + 1]) {
      const head = this.#heads.get(position.slice(0, length));
      if (head === undefined) continue;
      head.from = lowerOf(head.from, position);
      head.lowestAdded &&= lowerOf(head.lowestAdded, position);
    }
  }

  /** Reads the first entries in a part of a range. */
  async read(range: IndexRange, part: Span, entriesMax: number): Promise<readonly IndexEntry[]> {
    const { records, counts } = this.#stored;
    if ((counts.get(range.queue.toWellFormed()) ?? 0) === 0) return [];
    const start = spanOf(range).from;
    const head = this.#heads.get(start) ?? { from: start, lowestAdded: undefined };
    this.#heads.set(start, head);
    const from = higherOf(part.from, head.from);
    if (!isBelow(from, part.end)) return [];
    const movesHead = from === head.from && head.lowestAdded === undefined;
    if (movesHead) head.lowestAdded = part.end;
    const found = await records.listIndex(from, part.end, entriesMax);
    if (movesHead) {
      head.from = lowerOf(found[0]?.[0] ?? part.end, head.lowestAdded ?? from);
      head.lowestAdded = undefined;
    }
    return found.map(decodeEntry);
  }
}
