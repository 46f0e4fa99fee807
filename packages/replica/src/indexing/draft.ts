import type { CountdownClock, IndexChange, IndexEntry, IndexItem, StoredCountdown } from "../api/local-index.ts";
import { type CountdownRecord, countdownKeyOf, encodeCountdown, nextCountdown } from "./countdown.ts";
import { createEntry } from "./positions.ts";

/** What the index holds for one register. */
export interface Indexed {
  /** By position. */
  readonly entries: ReadonlyMap<string, WeightedEntry>;
  countdown: CountdownRecord | undefined;
  /** The queue of its only entry, if that is a placeholder without a group, an id or a weight. */
  readonly placeholderQueue?: string | undefined;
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

/** The changes that one batch makes to the index. */
export class IndexDraft {
  /** The records to write. Deleted ones map to undefined. */
  readonly records: Map<string, string | undefined> = new Map();
  /** The countdowns for the journal. Those that are in `records` instead map to undefined. */
  readonly renewals: Map<string, CountdownRecord | undefined> = new Map();
  readonly changes: IndexChange[] = [];
  /** The net change of each queue's count. */
  readonly growth: Map<string, number> = new Map();
  startsCountdown = false;
  readonly #clock: CountdownClock | undefined;
  readonly #hasJournal: boolean;

  constructor(clock: CountdownClock | undefined, hasJournal: boolean) {
    this.#clock = clock;
    this.#hasJournal = hasJournal;
  }

  /** Adds the difference between a register's old and new entries, and returns the new ones. A renewal that keeps them updates and returns `indexed` itself. */
  add({ key, items, isOwn }: ItemsWrite, indexed: Indexed): Indexed {
    const { entries: previous, countdown: old } = indexed;
    const countdown = nextCountdown(this.#clock, key, items, old);
    const placeholderQueue = placeholderQueueOf(items, countdown);
    const keepsPlaceholder = placeholderQueue !== undefined && placeholderQueue === indexed.placeholderQueue;
    if (countdown !== old) {
      if (old !== undefined && old.renewal !== countdown?.renewal) this.#clock?.onEnded?.(key, old);
      if (keepsPlaceholder && this.#hasJournal) this.renewals.set(key, countdown);
      else this.#writeCountdown(key, countdown);
      this.startsCountdown ||= countdown !== undefined;
    }
    if (keepsPlaceholder) {
      indexed.countdown = countdown;
      return indexed;
    }
    const next = entriesOf(key, items, countdown);
    for (const [position, { entry, weight }] of previous) {
      this.#grow(entry.queue, -weight);
      if (!next.has(position)) this.#record({ kind: "removed", entry, isOwn });
    }
    for (const [position, { entry, weight }] of next) {
      this.#grow(entry.queue, weight);
      const data = previous.get(position)?.entry.data;
      if (data !== entry.data) this.#record({ kind: data === undefined ? "added" : "updated", entry, isOwn });
    }
    return { entries: next, countdown, placeholderQueue };
  }

  /** Replaces a placeholder with the entry that it stands for. Does nothing if `entry` is not one. */
  requeue(entry: IndexEntry, { order, renewal, placeholder }: CountdownRecord): void {
    if (placeholder?.[0] !== entry.order) return;
    this.#move(entry, { order, renewal }, placeholder[1]);
  }

  /** Moves the entry of a countdown to an earlier end of the same renewal. */
  shorten(entry: IndexEntry, { order, renewal, placeholder }: CountdownRecord, end: StoredCountdown): void {
    if (renewal !== end.renewal || order <= end.order || (placeholder?.[0] ?? order) !== entry.order) return;
    this.#move(entry, { order: Math.max(0, Math.ceil(end.order)), renewal }, placeholder?.[1] ?? entry.data);
    this.startsCountdown = true;
  }

  #move(entry: IndexEntry, { order, renewal }: StoredCountdown, data: string): void {
    this.#writeCountdown(entry.key, { order, renewal });
    this.#record({ kind: "removed", entry, isOwn: false });
    this.#record({ kind: "added", entry: createEntry({ ...entry, order, data }), isOwn: false });
  }

  #writeCountdown(key: string, countdown: CountdownRecord | undefined): void {
    this.records.set(countdownKeyOf(key), countdown && encodeCountdown(countdown));
    this.renewals.set(key, undefined);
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

/** Recognizes the usual renewal without encoding its entry. */
function placeholderQueueOf(items: readonly IndexItem[], record: CountdownRecord | undefined): string | undefined {
  if (record?.placeholder === undefined || items.length !== 1) return undefined;
  const { queue, group, id, weight } = items[0] as IndexItem;
  return group === undefined && id === undefined && weight === undefined ? queue : undefined;
}

/** Returns a register's entries by position. */
export function entriesOf(
  key: string,
  items: readonly IndexItem[],
  record?: CountdownRecord,
): ReadonlyMap<string, WeightedEntry> {
  if (items.length === 0) return notIndexed.entries;
  const entries = new Map<string, WeightedEntry>();
  for (const { queue, group = "", order = 0, id = "", data = "", weight = 1, countdown } of items) {
    const due = countdown && record;
    const queued = due?.placeholder?.[0] ?? due?.order ?? order;
    const entry = createEntry({ queue, group, order: queued, key, id, data: due?.placeholder ? "" : data });
    // Readers take a count of zero for an empty queue.
    entries.set(entry.position, { entry, weight: Number.isSafeInteger(weight) && weight > 0 ? weight : 1 });
  }
  return entries;
}
