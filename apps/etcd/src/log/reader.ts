import { Semaphore, withTimeout } from "@quorate/primitives";
import { LogError, type StateMachine } from "./api.ts";
import { type Changes, type Manifest, type Segment, entryCodec, isBlob, segmentCodec } from "./format.ts";
import type { AnyState } from "./local-state.ts";
import { takeBytes } from "./segments.ts";
import type { Storage } from "./storage.ts";
import { RoundTime, timers } from "./timing.ts";

const concurrentEntries = 32;
const concurrentSegments = 4;
/** Limits the size of the entries or segments that are downloaded together, unless there is only one. */
const downloadedSegmentsMax = 8;
/** A distant gateway spreads this many searches over a round trip, so that no read waits long for its own to start. */
const concurrentSearches = 8;
/** Between near nodes, a read gains little from starting earlier, and more searches would reduce the throughput. */
const searchIntervalMsMin = 5;
/** How often a load that makes progress asks the writer to pause its sweep. */
const pauseRequestMs = 1_000;

/** A new machine that is being restored. Its state is meaningless until it has all segments of a manifest. */
interface Rebuild {
  readonly machine: StateMachine<unknown>;
  readonly loaded: Segment[];
}

/** Brings the local state up to date from the registers. */
export class Reader {
  /** When the end of the log was last found. */
  syncedAt: number = timers.now();
  readonly #state: AnyState;
  readonly #storage: Storage;
  readonly #createMachine: () => StateMachine<unknown>;
  readonly #searches = new Semaphore(concurrentSearches);
  /** Searches that need more than one round trip take turns. Otherwise each would fetch the whole backlog. */
  readonly #widening = new Semaphore(1);
  readonly #searchTime = new RoundTime();
  /** The latest search for the end, until it settles. */
  #searching: { readonly done: Promise<unknown>; readonly startedAt: number } | undefined;
  #downloading: Promise<void> | undefined;
  /** A position that is known to be written. The state is behind it until the large entries have been downloaded. */
  #end = 0;
  #next: Promise<void> | undefined;
  /** The number of round trips that searches have started, and the last one that found the end. */
  #roundTrips = 0;
  #found = { roundTrip: 0, end: 0 };
  #lastStart = 0;
  /** How far the end was from the start of the last search. */
  #lastDistance = 0;
  /** The size of the entries that the last round trip fetched. */
  #lastBytes = 0;
  /** Set from the start of a load until the end of the log is found. */
  #nextPauseRequestAt: number | undefined;
  /** Kept after a failed read, so that the next attempt continues it. */
  #rebuild: Rebuild | undefined;

  constructor(state: AnyState, storage: Storage, createMachine: () => StateMachine<unknown>) {
    this.#state = state;
    this.#storage = storage;
    this.#createMachine = createMachine;
  }

  /** Applies every entry that was committed before the call. Callers share only a read that has not started (E3). */
  sync(): Promise<void> {
    this.#next ??= this.#searches.run(() => this.#search()).then((end) => this.#catchUp(end));
    return this.#next;
  }

  /** Applies the entries up to a position that is known to be committed. */
  readThrough(position: number): Promise<void> {
    this.#end = Math.max(this.#end, position);
    return this.#applyThrough(position);
  }

  /** A checkpoint names no writer, but its last entry usually stays in the ring. */
  async loadLastWriter(): Promise<void> {
    const state = this.#state;
    const { position } = state;
    if (state.writerPosition === position) return;
    const entry = await this.#storage.readEntry(position);
    if (!(entry instanceof Uint8Array) || state.position !== position) return;
    state.writer = entryCodec.decode(entry).writer;
    state.writerPosition = position;
  }

  async #search(): Promise<number> {
    if (this.#searching !== undefined) {
      const intervalMs = Math.max(searchIntervalMsMin, this.#searchTime.averageMs / concurrentSearches);
      // Overlapping searches fetch the same entries, which a slow link can afford only if they are small.
      const isHeavy = this.#lastBytes > this.#storage.sizes.chunkBytes;
      const { done, startedAt } = this.#searching;
      await (isHeavy ? done : withTimeout(timers, startedAt + intervalMs - timers.now(), done));
    }
    // Requests that have already arrived share the read.
    await new Promise((resolve) => setImmediate(resolve));
    this.#next = undefined;
    const [startedAt, finding] = [timers.now(), this.#findEnd()];
    const search = (this.#searching = { done: finding.catch(() => undefined), startedAt });
    try {
      return await finding;
    } finally {
      if (this.#searching === search) this.#searching = undefined;
    }
  }

  async #catchUp(end: number): Promise<void> {
    await this.#applyThrough(end);
    this.syncedAt = timers.now();
    // A later search may be loading a checkpoint.
    if (this.#state.position < this.#end) return;
    this.#rebuild = undefined;
    this.#nextPauseRequestAt = undefined;
  }

  /**
   * Returns the last written position, and applies the small entries on the way. It skips the large ones: a busy writer
   * adds them as fast as they can be downloaded, so the search might never find an empty position.
   */
  async #findEnd(): Promise<number> {
    const start = Math.max(this.#end, this.#state.position);
    // While the log grows, the first reads should already reach beyond its end.
    const count = Math.max(start === this.#lastStart ? 1 : 2, 2 * this.#lastDistance + 1);
    this.#lastStart = start;
    const earlier = this.#roundTrips;
    const end = (await this.#readAhead(count)) ?? (await this.#widening.run(() => this.#widen(count, earlier)));
    this.#lastDistance = end - start;
    return end;
  }

  /** Another search may have found the end meanwhile, with a read that is not among the `earlier` ones (E3). */
  async #widen(lastCount: number, earlier: number): Promise<number> {
    if (this.#found.roundTrip > earlier) return this.#found.end;
    for (let count = 4 * lastCount; ; count *= 4) {
      const end = await this.#readAhead(count);
      if (end !== undefined) return end;
    }
  }

  /** Reads the next positions at once. Resolves with the one before the first that is empty. */
  async #readAhead(count: number): Promise<number | undefined> {
    const [state, startedAt, roundTrip] = [this.#state, timers.now(), ++this.#roundTrips];
    const first = Math.max(this.#end, state.position) + 1;
    const reads = Array.from({ length: Math.min(concurrentEntries, count) }, (_, index) =>
      this.#storage.readSlot(first + index),
    );
    // A failure is thrown below, unless an earlier position ends the loop.
    for (const read of reads) read.catch(() => undefined);
    let bytes = 0;
    for (const [index, read] of reads.entries()) {
      const [position, slot] = [first + index, await read];
      if (index === 0) this.#searchTime.record(timers.now() - startedAt);
      this.#lastBytes = bytes += slot instanceof Uint8Array ? slot.length : 0;
      if (slot === undefined) {
        this.#found = { roundTrip, end: position - 1 };
        return position - 1;
      }
      this.#end = Math.max(this.#end, position);
      if (slot === "trimmed") await this.#applyThrough(position);
      else if (slot instanceof Uint8Array) state.apply(position, slot);
    }
    return undefined;
  }

  async #applyThrough(position: number): Promise<void> {
    while (this.#state.position < position)
      await (this.#downloading ??= this.#download().finally(() => (this.#downloading = undefined)));
  }

  /** Applies the next of the entries that the search has skipped. */
  async #download(): Promise<void> {
    const [state, storage] = [this.#state, this.#storage];
    const [first, length] = [state.position + 1, Math.min(concurrentEntries, this.#end - state.position)];
    const slots = Array.from({ length }, (_, index) => storage.readSlot(first + index));
    for (const slot of slots) slot.catch(() => undefined);
    let [isOver, bytes] = [false, 0];
    // The sizes are added in order, so the entries that do not fit are the last ones.
    let fits = Promise.resolve(true);
    const reads = slots.map(async (reading, index) => {
      const earlierFit = fits;
      fits = Promise.all([reading, earlierFit]).then(
        ([slot]) => (bytes += isBlob(slot) ? slot.chunks * storage.sizes.chunkBytes : 0) < this.#downloadBytesMax,
        () => false,
      );
      if (!(await earlierFit)) return "deferred";
      const slot = await reading;
      // The entries usually arrive from the writer first if the nodes are busy.
      return slot && (await storage.entryOf(slot, () => !isOver && state.position < first + index));
    });
    // A failure is thrown below, unless an earlier one ends the loop.
    for (const read of reads) read.catch(() => undefined);
    try {
      for (const [index, read] of reads.entries()) {
        if (state.position >= first + index) continue;
        const entry = await read;
        if (entry === "deferred") break;
        await this.#applyDownloaded(first + index, entry);
      }
    } finally {
      isOver = true;
    }
  }

  get #downloadBytesMax(): number {
    return downloadedSegmentsMax * this.#storage.sizes.segmentBytes;
  }

  async #applyDownloaded(position: number, entry: Uint8Array | "trimmed" | undefined): Promise<void> {
    if (position <= this.#state.position) return;
    if (entry === undefined)
      throw new LogError("format", "not-applied", `the log is corrupt: entry ${position} is missing`);
    if (entry === "trimmed") await this.#restoreThrough(position);
    else this.#state.apply(position, entry);
  }

  /** Moves the state past a trimmed position. */
  async #restoreThrough(position: number): Promise<void> {
    this.#requestSweepPause();
    // A segment can be replaced while it is read, but only together with the manifest.
    for (let generation = -1; this.#state.position < position;) {
      const { manifest } = await this.#storage.readManifest();
      if (manifest.generation === generation) {
        throw new LogError("format", "not-applied", `the log is corrupt: no complete checkpoint has entry ${position}`);
      }
      generation = manifest.generation;
      // A sweep may have dropped the deletion of something that the current machine still has (E4).
      if (this.#state.position < manifest.sweptThrough) await this.#restoreAll(manifest);
      else await this.#restoreMissed(manifest);
    }
  }

  async #restoreMissed(manifest: Manifest): Promise<void> {
    const state = this.#state;
    const isComplete = await this.#readSegments(manifest, state.position, ({ last }, changes) => {
      state.change(() => restoreAfter(state.machine, state.position, changes));
      state.skipTo(last, state.machine);
    });
    if (isComplete) state.skipTo(manifest.position, state.machine, manifest.digest);
  }

  async #restoreAll(manifest: Manifest): Promise<void> {
    if (this.#rebuild === undefined || !canContinue(this.#rebuild.loaded, manifest)) {
      this.#rebuild = { machine: this.#createMachine(), loaded: [] };
    }
    const { machine, loaded } = this.#rebuild;
    const isComplete = await this.#readSegments(manifest, endOf(loaded), (segment, changes) => {
      this.#state.change(() => restoreAfter(machine, endOf(loaded), changes));
      loaded.push(segment);
    });
    if (!isComplete) return;
    this.#rebuild = undefined;
    this.#state.skipTo(manifest.position, machine, manifest.digest);
  }

  /** Reads the segments after a position, in order. Resolves with false at one that has been deleted. */
  async #readSegments(
    { segments }: Manifest,
    position: number,
    visit: (segment: Segment, changes: readonly Changes[]) => void,
  ): Promise<boolean> {
    const remaining = segments.filter(({ last }) => last > position);
    const reads: Promise<Uint8Array | undefined>[] = [];
    for (const [index, segment] of remaining.entries()) {
      const window = takeBytes(remaining.slice(index, index + concurrentSegments), this.#downloadBytesMax);
      for (const next of window.slice(reads.length)) {
        const read = this.#storage.scanBlob(next);
        // A failure is thrown below, unless an earlier segment ends the loop.
        read.catch(() => undefined);
        reads.push(read);
      }
      const blob = await reads.shift();
      this.#requestSweepPause();
      if (blob === undefined) return false;
      visit(segment, segmentCodec.decode(blob));
    }
    return true;
  }

  /** A sweep competes with a long load for the nodes, and makes it start over by overtaking it. */
  #requestSweepPause(): void {
    if (timers.now() < (this.#nextPauseRequestAt ??= timers.now() + pauseRequestMs)) return;
    this.#nextPauseRequestAt = timers.now() + pauseRequestMs;
    // The load must also work if the cluster rejects writes.
    this.#storage.request("load").catch(() => undefined);
  }
}

function restoreAfter(machine: StateMachine<unknown>, after: number, changes: readonly Changes[]): void {
  for (const { position, records } of changes) {
    if (position > after) for (const record of records) machine.restore(record);
  }
}

/** Whether the rest of a newer manifest has every deletion that the loaded segments need. */
function canContinue(loaded: readonly Segment[], { sweptThrough, segments }: Manifest): boolean {
  return endOf(loaded) >= sweptThrough || loaded.every(({ key }, index) => segments[index]?.key === key);
}

function endOf(segments: readonly Segment[]): number {
  return segments.at(-1)?.last ?? 0;
}
