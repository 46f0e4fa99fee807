import type { IndexEntry } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import { Heap, type HeapItem } from "../../store/base/heap.ts";
import type { WaitingEffect } from "./effect-entries.ts";

/** An entry of the ready queues. */
export interface Offer extends WaitingEffect {
  /** The version of the machine that started the effect. */
  readonly version: number;
  /** When this node may claim the effect, on its monotonic clock. */
  readonly readyMs: number;
  /** The order in which this node learned of the offers. The index has only that of their milliseconds. */
  readonly sequence: number;
}

/** Whether two entries of an instance stand for the same attempt. */
export function isSameOffer(one: WaitingEffect, other: WaitingEffect): boolean {
  return one.id === other.id && one.at === other.at && one.topic === other.topic;
}

/** A position among the index entries of a subqueue. */
export type Cursor = Pick<IndexEntry, "order" | "key" | "id">;

/** An offer in a subqueue. Its priority is the time at which it may be taken. */
export interface Item<Queue> extends HeapItem {
  readonly offer: Offer;
  readonly subqueue: Subqueue<Queue>;
}

/**
 * The entries of a queue that share a limiter, or that have none, oldest first. An exhausted limiter postpones its subqueue
 * as a whole, so no poll scans a backlog that it may not run. Only the first entries are in memory (R48).
 */
export class Subqueue<Queue> implements HeapItem {
  priority: number = Number.POSITIVE_INFINITY;
  index = 0;
  readonly queue: Queue;
  readonly limiter: string;
  readonly heap: Heap<Item<Queue>> = new Heap();
  /** When an entry was last taken. The subqueue then waits behind the other ready subqueues. */
  servedAtMs: number = Number.NEGATIVE_INFINITY;
  /** The number of entries in one read of the index. It grows as workers take entries. */
  readSize: number;
  /** The entries after this position are only in the index. Undefined if all are in memory. */
  #end: Cursor | undefined;
  /** Precedes the entries that were left out since the last read began, and which that read may therefore lack. */
  #missedAfter: Cursor | undefined;

  constructor(queue: Queue, limiter: string, readSize: number, mayHaveEntries: boolean) {
    this.queue = queue;
    this.limiter = limiter;
    this.readSize = readSize;
    this.#end = mayHaveEntries ? { order: 0, key: "", id: "" } : undefined;
  }

  /** Whether all entries of the subqueue are in memory. */
  get holdsAll(): boolean {
    return this.#end === undefined;
  }

  get needsRead(): boolean {
    return !this.holdsAll && this.heap.size <= this.readSize / 2;
  }

  /** Whether an entry belongs to the part in memory. If not, a later read returns it. */
  accepts(offer: Offer): boolean {
    if (this.#end === undefined || compareCursors(cursorOf(offer), this.#end) <= 0) return true;
    this.#missedAfter = earlierOf(this.#missedAfter, { ...cursorOf(offer), id: "" });
    return false;
  }

  /** Leaves all but the first `count` entries to the index. Returns those, which the caller must remove. */
  truncate(count: number): readonly Item<Queue>[] {
    this.readSize = Math.min(this.readSize, count);
    if (this.heap.size <= count) return [];
    const items = [...this.heap].toSorted((a, b) => compareCursors(cursorOf(a.offer), cursorOf(b.offer)));
    this.#end = earlierOf(this.#end, cursorOf((items[count - 1] as Item<Queue>).offer));
    this.#missedAfter = earlierOf(this.#missedAfter, this.#end);
    return items.slice(count);
  }

  /** Returns the position after which to read. */
  beginRead(): Cursor | undefined {
    this.#missedAfter = undefined;
    return this.#end;
  }

  /** Extends the part in memory to the `last` entry of a read, or to all entries if the read reached the end. */
  endRead(last: Cursor | undefined): void {
    this.#end = earlierOf(this.#missedAfter, last);
  }
}

function cursorOf({ at, register, id }: Offer): Cursor {
  return { order: at, key: register, id };
}

function compareCursors(a: Cursor, b: Cursor): number {
  return a.order - b.order || compareKeys(a.key, b.key) || compareKeys(a.id, b.id);
}

function earlierOf(a: Cursor | undefined, b: Cursor | undefined): Cursor | undefined {
  return a === undefined || (b !== undefined && compareCursors(b, a) < 0) ? b : a;
}
