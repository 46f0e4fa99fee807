import { type ProposerId, type Register, sameBallot } from "@quorate/synod";
import type { BatchIndexer, PendingBatch } from "../acceptor/pending-batch.ts";
import type { IndexChange, IndexEntry, IndexItem, StoredCountdown, Indexer } from "../api/local-index.ts";
import type { AcceptorStore, StoreBatch } from "../api/ports.ts";
import { ClockCache } from "../cache/clock-cache.ts";
import { MemoryIndexRecords } from "../memory/index-records.ts";
import { type CountdownRecord, countdownKeyOf, decodeCountdown, hasCountdown } from "./countdown.ts";
import { IndexDraft, type Indexed, type ItemsWrite, entriesOf, notIndexed } from "./draft.ts";
import { itemsOfRegister } from "./items.ts";
import { spanOf } from "./positions.ts";
import {
  type BuildState,
  type IndexState,
  type IndexingStore,
  encodeBuildMeta,
  encodeCountMeta,
  encodeStampMeta,
  isCovered,
  storesIndex,
} from "./state.ts";

export interface StoredIndexOptions {
  readonly store: AcceptorStore;
  readonly state: IndexState;
  readonly indexer: Indexer | undefined;
  readonly process: ProposerId;
  /** The cache of recent entries holds about this many. */
  readonly cachedEntriesMax: number;
  readonly onChanges: (changes: readonly IndexChange[]) => void;
}

/** Registers by key. A removed one maps to undefined. */
export type Registers = ReadonlyMap<string, Register | undefined>;

/** One step of a build. */
export interface BuildStep {
  readonly next: BuildState;
  /** The durable registers that the index covers from now on. */
  readonly registers?: Registers;
  readonly outdatedRecords?: readonly string[];
  /** Whether to save the progress even if no record changes. */
  readonly isCheckpoint: boolean;
}

/** A write whose old entries depend on a countdown record that is not cached. */
interface UnreadCountdown {
  readonly write: ItemsWrite;
  readonly before: readonly IndexItem[];
}

/** An empty queue keeps its records unless there are more queues than this, because most fill again soon. */
const retainedQueuesMax = 1024;

/** The heap of a cached entry without its strings, and of a typical one with them. */
const entryBytes = { fixed: 600, typical: 800 };

/** Keeps the index of one store equal to the entries of its registers, batch by batch (R46). */
export class StoredIndex implements BatchIndexer {
  /** The durable records. They are in memory if the store cannot hold them. */
  readonly records: IndexingStore | MemoryIndexRecords;
  readonly #options: StoredIndexOptions;
  readonly #counts: Map<string, number>;
  /** The counts that the current batch changes. Undefined removes the queue. */
  readonly #newCounts = new Map<string, number | undefined>();
  readonly #observers = new Set<Map<string, Register | undefined>>();
  /**
   * The entries of recently written registers, so that the next write need not decode the old value or read the index.
   * Of a new register with a TTL it holds only the countdown: most, such as idempotency records, are written only once.
   */
  readonly #recent: ClockCache<Indexed | CountdownRecord>;
  /** The placeholders that the current batch moves. */
  readonly #requeued: { readonly entry: IndexEntry; readonly end: StoredCountdown | undefined }[] = [];
  #draft: IndexDraft | undefined;
  #build: BuildState;
  #savedBuild: BuildState;

  constructor(options: StoredIndexOptions) {
    const { store, state, indexer } = options;
    this.#options = options;
    this.records = storesIndex(store) ? store : new MemoryIndexRecords();
    this.#counts = new Map(state.counts);
    this.#recent = new ClockCache(entryBytes.typical * options.cachedEntriesMax);
    this.#build = state.build;
    this.#savedBuild = state.build;
    indexer?.countdowns?.resume(state.stamp);
  }

  /** The state of the build, including the current batch. */
  get build(): BuildState {
    return this.#build;
  }

  /** The durable count of each queue. */
  get counts(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  /** Returns a register's durable countdown. */
  async countdownOf(key: string): Promise<CountdownRecord | undefined> {
    const renewed = this.#options.state.journal.get(key);
    return renewed ?? decodeCountdown((await this.records.getIndex([countdownKeyOf(key)]))[0]);
  }

  /** Runs a task that reads the store. `written` collects the registers that become durable meanwhile. */
  async observeWrites<Result>(task: (written: Registers) => Promise<Result>): Promise<Result> {
    const written = new Map<string, Register | undefined>();
    this.#observers.add(written);
    try {
      return await task(written);
    } finally {
      this.#observers.delete(written);
    }
  }

  /** Adds a step of the build to a batch. The batch's own writes are indexed after it. */
  advance(pending: PendingBatch, { next, registers, outdatedRecords = [], isCheckpoint }: BuildStep): void {
    const { indexer, state } = this.#options;
    const draft = this.#openDraft();
    for (const key of outdatedRecords) draft.records.set(key, undefined);
    for (const [key, register] of registers ?? []) {
      const items = itemsOfRegister(indexer, key, register);
      if (items.length > 0) draft.add({ key, items, isOwn: false }, notIndexed);
    }
    this.#build = next;
    const needsWrite = !(this.records instanceof MemoryIndexRecords) && (isCheckpoint || draft.records.size > 0);
    if (needsWrite) pending.putMeta(encodeBuildMeta(state.version, next));
    // An empty batch is neither extended nor written.
    else this.#updateCounts(draft);
    pending.whenDurable(() => this.#publish());
  }

  /** Moves an entry in a batch, after the batch's own writes: to an earlier `end`, or else a placeholder to its own. */
  requeue(pending: PendingBatch, entry: IndexEntry, end?: StoredCountdown): void {
    const clock = this.#options.indexer?.countdowns;
    if (clock === undefined) return;
    this.#requeued.push({ entry, end });
    // An empty batch is neither extended nor written.
    if (pending.isEmpty) pending.putMeta(encodeStampMeta(clock.stamp()));
  }

  extend(batch: StoreBatch, replaced: Registers): StoreBatch | Promise<StoreBatch> {
    const { indexer, process } = this.#options;
    const countdowns: UnreadCountdown[] = [];
    for (const [key, register] of batch.registers) {
      const previous = replaced.get(key);
      if (!isCovered(this.#build, key) || hasSameValue(previous, register)) continue;
      const items = itemsOfRegister(indexer, key, register);
      const cached = this.#recent.get(key);
      const write = { key, items, isOwn: register?.accepted.proposer === process };
      if (cached !== undefined && "entries" in cached) {
        this.#addWrite(write, cached);
        continue;
      }
      const before = itemsOfRegister(indexer, key, previous);
      if (before.length === 0 && items.length === 0) continue;
      if (cached === undefined && before.some(hasCountdown)) countdowns.push({ write, before });
      else this.#addWrite(write, { entries: entriesOf(key, before, cached), countdown: cached });
    }
    const needsRead = countdowns.length > 0 || this.#requeued.length > 0;
    return needsRead ? this.#extendWithCountdowns(batch, countdowns) : this.#addDraftTo(batch);
  }

  onDurable(written: Registers): void {
    for (const observer of this.#observers) for (const [key, register] of written) observer.set(key, register);
    this.#publish();
  }

  async #extendWithCountdowns(batch: StoreBatch, unread: readonly UnreadCountdown[]): Promise<StoreBatch> {
    const requeued = this.#requeued.splice(0);
    const names = unread.map(({ write }) => countdownKeyOf(write.key));
    for (const { entry } of requeued) names.push(countdownKeyOf(entry.key), entry.position);
    const stored = new Map((await this.records.getIndex(names)).map((record, at) => [names[at], record]));
    const draft = this.#openDraft();
    // A build or a write may have changed the record in this same batch.
    const read = (name: string) => (draft.records.has(name) ? draft.records : stored).get(name);
    const readCountdown = (key: string): CountdownRecord | undefined =>
      (draft.renewals.has(key) ? draft.renewals : this.#options.state.journal).get(key) ??
      decodeCountdown(read(countdownKeyOf(key)));
    for (const { write, before } of unread) {
      const countdown = readCountdown(write.key);
      this.#addWrite(write, { entries: entriesOf(write.key, before, countdown), countdown });
    }
    for (const { entry, end } of requeued) {
      const countdown = readCountdown(entry.key);
      const data = read(entry.position);
      if (countdown === undefined || data === undefined) continue;
      if (end !== undefined) draft.shorten({ ...entry, data }, countdown, end);
      else if (data === "") draft.requeue(entry, countdown);
      this.#recent.delete(entry.key);
    }
    return this.#addDraftTo(batch);
  }

  #addWrite(write: ItemsWrite, previous: Indexed): void {
    const next = this.#openDraft().add(write, previous);
    if (next === previous) return;
    let bytes = 0;
    for (const { entry } of next.entries.values())
      bytes += entryBytes.fixed + 2 * (entry.position.length + entry.data.length);
    if (bytes === 0) this.#recent.delete(write.key);
    else this.#recent.set(write.key, previous.entries.size === 0 ? (next.countdown ?? next) : next, bytes);
  }

  #openDraft(): IndexDraft {
    this.#draft ??= new IndexDraft(this.#options.indexer?.countdowns, !(this.records instanceof MemoryIndexRecords));
    return this.#draft;
  }

  #addDraftTo(batch: StoreBatch): StoreBatch {
    const { indexer, state } = this.#options;
    const draft = this.#draft;
    if (draft === undefined) return batch;
    this.#updateCounts(draft);
    if (this.records instanceof MemoryIndexRecords) return batch;
    const journalBytesMax = entryBytes.typical * this.#options.cachedEntriesMax;
    const meta = new Map([...batch.meta, ...state.journal.write(draft.renewals, draft.records, journalBytesMax)]);
    for (const [queue, count] of this.#newCounts) {
      meta.set(...encodeCountMeta(queue, count));
      // A record after the queue ends every read of it. LevelDB would step over the next queue's deleted entries.
      if (count === undefined || !this.#counts.has(queue))
        draft.records.set(spanOf({ queue }).end, count === undefined ? undefined : "");
    }
    // Otherwise a resumed build would count this batch's entries again.
    if (this.#savedBuild !== this.#build) meta.set(...encodeBuildMeta(state.version, this.#build));
    this.#savedBuild = this.#build;
    if (draft.startsCountdown && indexer?.countdowns) meta.set(...encodeStampMeta(indexer.countdowns.stamp()));
    return { ...batch, meta: [...meta], index: [...draft.records] };
  }

  #updateCounts({ growth }: IndexDraft): void {
    this.#newCounts.clear();
    for (const [queue, added] of growth) {
      const count = (this.#counts.get(queue) ?? 0) + added;
      this.#newCounts.set(queue, count === 0 && this.#counts.size > retainedQueuesMax ? undefined : count);
    }
  }

  #publish(): void {
    const draft = this.#draft;
    if (draft === undefined) return;
    this.#draft = undefined;
    if (this.records instanceof MemoryIndexRecords) this.records.apply([...draft.records]);
    this.#options.state.journal.onDurable(draft.renewals);
    for (const [queue, count] of this.#newCounts) {
      if (count === undefined) this.#counts.delete(queue);
      else this.#counts.set(queue, count);
    }
    this.#options.onChanges(draft.changes);
  }
}

/** Whether a write changed only the promise of a register that has a value. */
function hasSameValue(before: Register | undefined, after: Register | undefined): boolean {
  return after?.value !== undefined && before?.value === after.value && sameBallot(before.accepted, after.accepted);
}
