import { BoundedMap, MultiMap, waitAmong, withDeadline, checkOptions } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Current } from "../api/change.ts";
import { OperationError, notAppliedError } from "../api/error.ts";
import type {
  IndexChange,
  IndexEntry,
  IndexQuery,
  IndexRange,
  IndexStatus,
  IndexWindow,
  IndexWindowOptions,
  LocalIndex,
  StoredCountdown,
} from "../api/local-index.ts";
import type { ReplicaOptions } from "../api/replica.ts";
import { type ReadLimits, unsizedReadsMax } from "../api/unsized-reads.ts";
import { compareKeys, keyAfter, reservedEnd } from "../encoding/keys.ts";
import { type BuildOptions, buildIndex } from "./build.ts";
import { indexedContentOf } from "./items.ts";
import { type Span, decodeEntry, higherOf, isBelow, lowerOf, spanOf, startOf } from "./positions.ts";
import type { StoredIndex } from "./stored-index.ts";
import { QueueWindow } from "./window.ts";

/** The parts that are recreated when the store is reformatted. */
export interface IndexSource extends Pick<StartupReportOptions, "onFound"> {
  readonly stored: StoredIndex;
  readonly host: Pick<AcceptorHost, "runInBatch" | "registers" | "cachedRegisterOf">;
  readonly onFatal: (error: unknown) => void;
}

interface Attached extends IndexSource {
  readonly reader: RangeReader;
  isComplete: boolean;
  isReady: boolean;
}

type ReplicaIndexOptions = Pick<ReplicaOptions, "store" | "clock" | "limits" | "attention">;

const defaultWindowEntriesMax = 4_096;

/** The readers' side of the index. Its windows and subscriptions outlive a reformat of the store. */
export class ReplicaIndex implements LocalIndex {
  readonly windowEntriesMax: number;
  readonly #options: ReplicaIndexOptions;
  readonly #windows = new MultiMap<string, QueueWindow>();
  readonly #listeners = new Set<(change: IndexChange) => void>();
  readonly #waiters = new Set<() => void>();
  /** The placeholders that wait for a batch, by position. Retries would otherwise accumulate behind a hung disk. */
  readonly #requeues = new Map<string, Promise<void>>();
  #source: Attached | undefined;

  constructor(options: ReplicaIndexOptions) {
    this.#options = options;
    const { windowEntriesMax = defaultWindowEntriesMax } = options.limits;
    this.windowEntriesMax = requirePositive("windowEntriesMax", windowEntriesMax);
  }

  /** Starts serving the index of a store that has just been opened, and builds what is missing. */
  attach(parts: IndexSource): void {
    const isComplete = parts.stored.build.phase === "complete";
    const source = { ...parts, reader: new RangeReader(parts.stored), isComplete, isReady: false };
    this.#source = source;
    this.#requeues.clear();
    for (const window of this.#allWindows()) window.clear();
    this.#prepare(source).catch(source.onFatal);
  }

  /** Stops all reads, because the store is about to be closed or erased. */
  detach(): void {
    this.#source = undefined;
    for (const window of this.#allWindows()) window.suspend();
    for (const wake of this.#waiters) wake();
  }

  /** Must be called with the changes of every durable batch. */
  onChanges(changes: readonly IndexChange[]): void {
    // A read that a callback starts must see the whole batch.
    for (const { kind, entry } of changes) if (kind === "added") this.#source?.reader.onAdded(entry);
    for (const change of changes) {
      for (const window of this.#windows.get(change.entry.queue)) window.onChange(change);
      for (const listener of this.#listeners) listener(change);
    }
  }

  get status(): IndexStatus {
    const build = this.#source?.stored.build;
    const registersTotal = this.#source?.host.registers ?? 0;
    const done = build?.phase === "building" ? build.done : 0;
    const registersDone = build?.phase === "complete" ? registersTotal : Math.min(done, registersTotal);
    return { isReady: this.#source?.isReady ?? false, registersDone, registersTotal };
  }

  async whenReady(deadline: number): Promise<void> {
    const { clock } = this.#options;
    if (this.#source?.isReady === false) await waitAmong<void>(clock, deadline - clock.now(), this.#waiters);
    if (!this.status.isReady) throw this.#notReadyError();
  }

  count(queue: string): number {
    return this.#source?.stored.counts.get(queue.toWellFormed()) ?? 0;
  }

  queues(prefix: string): readonly string[] {
    const names = [...(this.#source?.stored.counts.keys() ?? [])];
    return names.filter((queue) => queue.startsWith(prefix) && this.count(queue) > 0).toSorted(compareKeys);
  }

  async page(query: IndexQuery): Promise<readonly IndexEntry[]> {
    const entriesMax = requirePositive("entriesMax", query.entriesMax);
    if (this.#source?.isComplete !== true) throw this.#notReadyError();
    const span = { from: startOf(query), end: spanOf(query).end };
    return await this.#read(({ reader }) => reader.read(query, span, entriesMax));
  }

  load(keys: readonly string[]): Promise<readonly (Current | undefined)[]> {
    return this.#read(({ host, stored }) =>
      stored.observeWrites(async (written) => {
        const found = new Map(keys.map((key) => [key, host.cachedRegisterOf(key)]));
        const missing = keys.filter((key) => found.get(key) === undefined && key.isWellFormed());
        const loaded = missing.length === 0 ? [] : await this.#options.store.get(missing);
        missing.forEach((key, at) => found.set(key, loaded[at]));
        return keys.map((key) => indexedContentOf((written.has(key) ? written : found).get(key)));
      }),
    );
  }

  dueOf(key: string): Promise<StoredCountdown | undefined> {
    return this.#read(async ({ stored, isComplete }) => {
      if (!isComplete || !key.isWellFormed()) return undefined;
      const record = await stored.countdownOf(key);
      return record && { order: record.order, renewal: record.renewal };
    });
  }

  async requeue(entry: IndexEntry, deadline: number = Number.POSITIVE_INFINITY): Promise<void> {
    const source = this.#source;
    if (source?.isComplete !== true) throw this.#notReadyError();
    const write = (): Promise<void> =>
      source.host.runInBatch((pending) => {
        this.#requeues.delete(entry.position);
        if (this.#options.store.room?.() !== "none") source.stored.requeue(pending, entry);
      });
    const toError = () => new OperationError("NOT_READY", "unknown", "this node timed out writing to its store");
    const written = this.#requeues.getOrInsertComputed(entry.position, write);
    await withDeadline(this.#options.clock, deadline, written, toError);
  }

  async shorten(entry: IndexEntry, end: StoredCountdown): Promise<void> {
    const source = this.#source;
    if (source?.isComplete !== true) throw this.#notReadyError();
    await source.host.runInBatch((pending) => {
      if (this.#options.store.room?.() !== "none") source.stored.requeue(pending, entry, end);
    });
  }

  subscribe(prefix: string, listener: (change: IndexChange) => void): () => void {
    const filter = (change: IndexChange): void => {
      if (change.entry.queue.startsWith(prefix)) listener(change);
    };
    this.#listeners.add(filter);
    return () => this.#listeners.delete(filter);
  }

  openWindow(options: IndexWindowOptions): IndexWindow {
    checkOptions(options, { queue: true, group: true, entriesMax: true, onEnter: true, onLeave: true });
    const queue = options.queue.toWellFormed();
    const window: QueueWindow = new QueueWindow({
      ...options,
      entriesMax: requirePositive("entriesMax", options.entriesMax ?? this.windowEntriesMax),
      clock: this.#options.clock,
      // A read fails only if the replica has stopped. The window is then suspended, and ignores the result.
      read: (span, entriesMax) => this.#read(({ reader }) => reader.read(options, span, entriesMax)).catch(() => []),
      onError: (error) => this.#source?.onFatal(error),
      onClose: () => this.#windows.delete(queue, window),
    });
    this.#windows.add(queue, window);
    if (this.status.isReady) window.start();
    return window;
  }

  async #prepare(source: Attached): Promise<void> {
    const { store, clock, limits, attention } = this.#options;
    const options = { ...source, store, clock, limits, isStopped: () => this.#source !== source };
    if (!source.isComplete) await buildIndex(options);
    source.isComplete = true;
    if (attention !== undefined && attention.indexer === undefined && source.host.registers > 0)
      await reportStore(options);
    for (const queue of attention?.indexer?.startupQueues ?? []) {
      if (this.count(queue) > 0) await reportQueue(options, queue);
    }
    if (options.isStopped()) return;
    source.isReady = true;
    for (const window of this.#allWindows()) window.start();
    for (const wake of this.#waiters) wake();
  }

  /** An unreadable record is fatal (R19). */
  async #read<Result>(task: (source: Attached) => Promise<Result>): Promise<Result> {
    const source = this.#source;
    if (source === undefined) throw this.#notReadyError();
    try {
      return await task(source);
    } catch (error) {
      source.onFatal(error);
      throw this.#notReadyError();
    }
  }

  #allWindows(): readonly QueueWindow[] {
    return [...this.#windows].flatMap(([, windows]) => [...windows]);
  }

  #notReadyError(): OperationError {
    if (this.#source === undefined) return notAppliedError("NOT_READY", "this node is stopping");
    const { registersDone, registersTotal } = this.status;
    const progress = `${registersDone} of ${registersTotal} registers`;
    return notAppliedError("NOT_READY", `this node is indexing its store (${progress}); retry, or use another member`);
  }
}

function requirePositive(name: string, value: number): number {
  if (Number.isSafeInteger(value) && value > 0) return value;
  throw new RangeError(`${name} must be a positive integer, got ${value}`);
}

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

interface StartupReportOptions extends Omit<BuildOptions, "host"> {
  readonly limits: BuildOptions["limits"] & ReadLimits;
  /** Called for each register found, unless a write of it has been reported since it was read. */
  readonly onFound: (key: string, register: Register) => void;
}

type Found = readonly (readonly [key: string, register: Register | undefined])[];

/** The maximum number of registers that are read at once by key. */
const keysPerReadMax = 32;

/** Reports every register of the store. */
async function reportStore(options: StartupReportOptions): Promise<void> {
  const { store, limits, isStopped } = options;
  for (let after: string | undefined = reservedEnd; after !== undefined && !isStopped();) {
    await report(options, async () => {
      const { entries, last } = await store.list(after, limits.pageEntriesMax, limits.pageBytesMax);
      after = last ? undefined : entries.at(-1)?.[0];
      return entries;
    });
  }
}

/** Reports the registers that have an entry in a queue. */
async function reportQueue(options: StartupReportOptions, queue: string): Promise<void> {
  const { store, stored, isStopped } = options;
  const keysPerRead = unsizedReadsMax(options.limits, keysPerReadMax);
  const span = spanOf({ queue });
  for (let { from } = span; !isStopped();) {
    const records = await stored.records.listIndex(from, span.end, keysPerRead);
    const keys = records.map((record) => decodeEntry(record).key);
    await report(options, async () => (await store.get(keys)).map((register, at) => [keys[at] as string, register]));
    if (records.length < keysPerRead) return;
    from = keyAfter(records.at(-1)?.[0] ?? from);
  }
}

async function report(options: StartupReportOptions, read: () => Promise<Found>): Promise<void> {
  const { stored, clock, onFound, isStopped } = options;
  // A store in memory would otherwise never yield to the event loop.
  await new Promise<void>((resolve) => clock.defer(resolve));
  await stored.observeWrites(async (written) => {
    for (const [key, register] of await read()) {
      if (register !== undefined && !written.has(key) && !isStopped()) onFound(key, register);
    }
  });
}
