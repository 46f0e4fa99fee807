import type { CountdownClock, IndexChange, IndexEntry, IndexItem, StoredCountdown } from "../api/local-index.ts";
import { createEntry } from "./positions.ts";

/** What the index holds for one register. */
export interface Indexed {
  /** By position. */
  readonly entries: ReadonlyMap<string, WeightedEntry>;
  readonly countdown: StoredCountdown | undefined;
}

/** A register's items after a write. */
export interface ItemsWrite {
  readonly key: string;
  readonly items: readonly IndexItem[];
  readonly isOwn: boolean;
}

interface WeightedEntry {
  readonly entry: IndexEntry;
  readonly weight: number;
}

export const notIndexed: Indexed = { entries: new Map(), countdown: undefined };

/** The key of the record that holds the order of a register's countdown, which the register does not determine. */
export function countdownKeyOf(key: string): string {
  return `.due\0${key}`;
}

export function decodeCountdown(record: string | undefined): StoredCountdown | undefined {
  if (record === undefined) return undefined;
  const [order, renewal] = JSON.parse(record) as [number, string];
  return { order, renewal };
}

export function hasCountdown({ countdown }: IndexItem): boolean {
  return countdown !== undefined;
}

/** The changes that one batch makes to the index. */
export class IndexDraft {
  /** The records to write. Deleted ones map to undefined. */
  readonly records: Map<string, string | undefined> = new Map();
  readonly changes: IndexChange[] = [];
  /** The net change of each queue's count. */
  readonly growth: Map<string, number> = new Map();
  readonly #clock: CountdownClock | undefined;
  #startsCountdown = false;

  constructor(clock: CountdownClock | undefined) {
    this.#clock = clock;
  }

  get startsCountdown(): boolean {
    return this.#startsCountdown;
  }

  /** Adds the difference between a register's old and new entries, and returns the new ones. */
  add({ key, items, isOwn }: ItemsWrite, { entries: previous, countdown: old }: Indexed): Indexed {
    const countdown = this.#updateCountdown(key, old, items);
    const next = entriesOf(key, items, countdown?.order);
    for (const [position, { entry, weight }] of previous) {
      this.#grow(entry.queue, -weight);
      if (!next.has(position)) this.#record({ kind: "removed", entry, isOwn });
    }
    for (const [position, { entry, weight }] of next) {
      this.#grow(entry.queue, weight);
      const data = previous.get(position)?.entry.data;
      if (data !== entry.data) this.#record({ kind: data === undefined ? "added" : "updated", entry, isOwn });
    }
    return { entries: next, countdown };
  }

  #updateCountdown(key: string, old: Indexed["countdown"], items: readonly IndexItem[]): Indexed["countdown"] {
    const countdown = items.find(hasCountdown)?.countdown;
    if (countdown?.renewal === old?.renewal) return old;
    if (countdown === undefined) return void this.records.set(countdownKeyOf(key), undefined);
    const order = Math.min(Math.ceil(this.#clock?.dueOf(key, countdown) ?? Infinity), Number.MAX_SAFE_INTEGER);
    this.records.set(countdownKeyOf(key), JSON.stringify([order, countdown.renewal]));
    this.#startsCountdown = true;
    return { order, renewal: countdown.renewal };
  }

  #record(change: IndexChange): void {
    this.changes.push(change);
    this.records.set(change.entry.position, change.kind === "removed" ? undefined : change.entry.data);
  }

  #grow(queue: string, weight: number): void {
    const growth = (this.growth.get(queue) ?? 0) + weight;
    if (growth === 0) this.growth.delete(queue);
    else this.growth.set(queue, growth);
  }
}

/** Returns a register's entries by position. */
export function entriesOf(key: string, items: readonly IndexItem[], due = 0): ReadonlyMap<string, WeightedEntry> {
  if (items.length === 0) return notIndexed.entries;
  const entries = new Map<string, WeightedEntry>();
  for (const { queue, group = "", order = 0, id = "", data = "", weight = 1, countdown } of items) {
    const entry = createEntry({ queue, group, order: countdown === undefined ? order : due, key, id, data });
    // Readers take a count of zero for an empty queue.
    entries.set(entry.position, { entry, weight: Number.isSafeInteger(weight) && weight > 0 ? weight : 1 });
  }
  return entries;
}
