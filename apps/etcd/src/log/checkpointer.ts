import type { StateMachine } from "./api.ts";
import { type Changes, type Manifest, type Segment, segmentCodec, sweptAtOf, totalBytes } from "./format.ts";
import type { AnyState } from "./local-state.ts";
import { findMerge, sizeOf, splitIntoSegments, takeBytes } from "./segments.ts";
import type { Storage } from "./storage.ts";
import { timers } from "./timing.ts";

/** Writes wait while the unsaved changes would fill more segments than this. It bounds a step, and thus that wait. */
const unsavedSegmentsMax = 4;
const reservedRingShare = 0.1;
/** The size of the checkpoint relative to its live records at which a sweep starts. A new gateway reads all of it. */
const sweepRatio = 1.5;
/** Beyond this ratio, a sweep does not pause for a loading gateway, which could otherwise fill the disks. */
const urgentRatio = 2.5;
/** The outlines of a segment with more records would take too much memory. */
const outlinesMax = 256;
/** The same for their total size, because an outline includes the key. */
const outlineBytesMax = 64 * 1_024;
/** How long a sweep pauses after a request. */
export const sweepPauseMs = 10_000;

/** A pass that rewrites the segments without their obsolete records, oldest first (E4). */
interface Sweep {
  readonly machine: StateMachine<unknown>;
  readonly isNeeded: (record: Uint8Array) => boolean;
  remaining: readonly Segment[];
}

/**
 * Saves changes in segments, trims the ring behind them, and reclaims space. Each step is one compare-and-set of the
 * manifest, so any number of gateways may run it, and may stop anywhere.
 */
export class Checkpointer {
  readonly #state: AnyState;
  readonly #storage: Storage;
  /** The outlines of the full segments with large records that this gateway wrote, by key. They save a sweep's reads. */
  readonly #outlines = new Map<string, readonly Uint8Array[]>();
  #running: Promise<void> | undefined;
  #sweep: Sweep | undefined;
  #sweepStartedAt = 0;
  #lastSavedBytes = 0;
  #pausedUntil = Number.NEGATIVE_INFINITY;
  /** The size of the checkpoint. Unknown until the first step, which also prepares the ring. */
  #storedBytes: number | undefined;
  #isRingStale = false;

  constructor(state: AnyState, storage: Storage) {
    this.#state = state;
    this.#storage = storage;
  }

  get isDue(): boolean {
    const { position, checkpointPosition, unsavedBytes } = this.#state;
    const { ringSize, segmentBytes } = this.#storage.sizes;
    if (position - checkpointPosition >= ringSize / 4 || unsavedBytes >= segmentBytes) return true;
    if (this.#storedBytes === undefined) return true;
    return !this.#isSweepPaused && (this.#sweep !== undefined || this.#needsSweep);
  }

  /** Whether the next entry may be written. It replaces an earlier one, which must be in a checkpoint (E4). */
  get hasRoom(): boolean {
    return this.#state.position - this.#state.checkpointPosition < this.#storage.sizes.ringSize;
  }

  /** Whether ordinary commands must wait for a checkpoint. They leave part of the ring to urgent ones. */
  get isBehind(): boolean {
    const { position, checkpointPosition, unsavedBytes } = this.#state;
    const { ringSize, segmentBytes } = this.#storage.sizes;
    if (position - checkpointPosition >= ringSize * (1 - reservedRingShare)) return true;
    return unsavedBytes >= unsavedSegmentsMax * segmentBytes;
  }

  /** Whether another gateway has written since this one prepared the ring. Each entry could take three rounds. */
  get isRingStale(): boolean {
    return this.#isRingStale;
  }

  noteOtherWriter(): void {
    this.#isRingStale = true;
    this.#storage.forgetOwnEntries();
  }

  /** Prepares the registers that are needed before the next step. Unlike a step, it is cheap if writers alternate. */
  prepareRing(): Promise<void> {
    const { position, checkpointPosition } = this.#state;
    this.#isRingStale = false;
    return this.#storage.trim(checkpointPosition - Math.ceil(this.#storage.sizes.ringSize / 2), position);
  }

  /** Runs one step, or joins the one in progress. */
  step(): Promise<void> {
    this.#running ??= this.#step().finally(() => (this.#running = undefined));
    return this.#running;
  }

  async #step(): Promise<void> {
    const [state, storage] = [this.#state, this.#storage];
    const [{ manifest, expected }, isLoading] = await Promise.all([storage.readManifest(), storage.takeLoadRequest()]);
    if (isLoading) this.#pausedUntil = timers.now() + sweepPauseMs;
    state.noteCheckpoint(manifest.position);
    this.#storedBytes = sizeOf(manifest.segments);
    if (manifest.position > state.position) return;
    const keys = new Set(manifest.segments.map(({ key }) => key));
    for (const key of this.#outlines.keys()) if (!keys.has(key)) this.#outlines.delete(key);
    this.#sweep = this.#currentSweep(manifest, keys);
    const sweep = this.#isSweepPaused ? undefined : this.#sweep;
    // A sweep must outpace the writes. What this step saves is known only after its reads, so the last step sets the pace.
    const selected = sweep
      ? takeBytes(sweep.remaining, 2 * Math.max(storage.sizes.segmentBytes, this.#lastSavedBytes))
      : findMerge(this.#mergeableSegments(manifest), storage.sizes.segmentBytes);
    const { obsolete, undecided } = this.#classify(selected, sweep);
    const stored = await this.#readChanges(undecided, manifest);
    if (stored === undefined || (sweep && sweep.machine !== state.machine)) return;

    // The position, the unsaved changes and the sweep's decisions must come from one state, so nothing is awaited here.
    state.requireIntact();
    const { position, digest } = state;
    const unsaved = [...state.unsaved];
    this.#lastSavedBytes = state.unsavedBytes;
    const kept = sweep ? stored.map((old) => ({ ...old, records: old.records.filter(sweep.isNeeded) })) : stored;
    const shrinks = countRecords(kept) < countRecords(stored);
    const rewrites = !sweep || shrinks || findMerge(undecided, storage.sizes.segmentBytes).length > 0;
    const replaced = selected.filter((each) => obsolete.includes(each) || (rewrites && undecided.includes(each)));

    const generation = manifest.generation + 1;
    const added = await this.#writeSegments(generation, [rewrites ? kept : [], unsaved]);
    const segments = [...manifest.segments.filter((segment) => !includes(replaced, segment)), ...added];
    segments.sort((a, b) => a.last - b.last);
    const sweptThrough = Math.max(manifest.sweptThrough, sweep ? (replaced.at(-1)?.last ?? 0) : 0);
    const sweptAt = sweep && replaced.length > 0 ? position : sweptAtOf(manifest);
    const next = { generation, position, sweptThrough, segments, digest, sweptAt };
    if (!(await storage.writeManifest(next, expected))) return await storage.deleteBlobs(added);
    state.noteCheckpoint(position);
    this.#storedBytes = sizeOf(segments);
    if (sweep) sweep.remaining = sweep.remaining.slice(selected.length);
    if (sweep?.remaining.length === 0) this.#sweep = undefined;
    // The entries of the new checkpoint stay for gateways that lag slightly.
    await Promise.all([
      storage.deleteBlobs(replaced),
      storage.trim(manifest.position, state.position),
      storage.copyManifest(next),
    ]);
    if (sweep?.remaining.length !== 0) return;
    await storage.collectGarbage(next, manifest.position);
  }

  /** A sweep frees at least a third of the checkpoint, so its cost is proportional to the writes. */
  get #needsSweep(): boolean {
    return this.#state.position > this.#sweepStartedAt && this.#exceeds(sweepRatio);
  }

  get #isSweepPaused(): boolean {
    return timers.now() < this.#pausedUntil && !this.#exceeds(urgentRatio);
  }

  #exceeds(ratio: number): boolean {
    return (this.#storedBytes ?? 0) > ratio * this.#state.machine.liveBytes + this.#storage.sizes.segmentBytes;
  }

  #currentSweep({ segments }: Manifest, keys: ReadonlySet<string>): Sweep | undefined {
    const { machine, position } = this.#state;
    if (this.#sweep?.machine === machine && this.#sweep.remaining.every(({ key }) => keys.has(key))) return this.#sweep;
    if (!this.#needsSweep) return undefined;
    this.#sweepStartedAt = position;
    return { machine, isNeeded: machine.startSweep(), remaining: segments };
  }

  /** A merge within the range of a paused sweep would restart the sweep, or the load for which it pauses. */
  #mergeableSegments({ segments }: Manifest): readonly Segment[] {
    const sweepEnd = this.#sweep?.remaining.at(-1)?.last ?? 0;
    return segments.filter(({ last }) => last > sweepEnd);
  }

  /**
   * Finds the segments that a sweep can drop unread, and those that it must read. It keeps the rest as they are.
   * A record never becomes needed again, so the result still holds at the position of the next manifest (E4).
   */
  #classify(
    segments: readonly Segment[],
    sweep: Sweep | undefined,
  ): Record<"obsolete" | "undecided", readonly Segment[]> {
    const hasOnly = ({ key }: Segment, isNeeded: boolean): boolean =>
      this.#outlines.get(key)?.every((outline) => sweep?.isNeeded(outline) === isNeeded) === true;
    const obsolete = segments.filter((segment) => hasOnly(segment, false));
    const rest = segments.filter((segment) => !obsolete.includes(segment));
    const mustRead = rest.map((segment) => !hasOnly(segment, true));
    // A rewrite joins its segments, so none may stay between them.
    return { obsolete, undecided: rest.slice(mustRead.indexOf(true), mustRead.lastIndexOf(true) + 1) };
  }

  #rememberOutlines({ key, bytes }: Segment, changes: readonly Changes[]): void {
    const { machine } = this.#state;
    const outline = machine.outline?.bind(machine);
    if (!outline || bytes < this.#storage.sizes.segmentBytes / 2 || countRecords(changes) > outlinesMax) return;
    const outlines = changes.flatMap(({ records }) => records.map(outline));
    if (totalBytes(outlines) <= outlineBytesMax) this.#outlines.set(key, outlines);
  }

  /** Resolves with undefined if another gateway has replaced one of the segments. */
  async #readChanges(segments: readonly Segment[], { generation }: Manifest): Promise<Changes[] | undefined> {
    const blobs = await Promise.all(segments.map((segment) => this.#storage.readBlob(segment)));
    if (blobs.every((blob) => blob !== undefined)) return blobs.flatMap((blob) => segmentCodec.decode(blob));
    if ((await this.#storage.readManifest()).manifest.generation > generation) return undefined;
    throw new Error(`the checkpoint is corrupt: ${segments[blobs.indexOf(undefined)]?.key} is missing`);
  }

  async #writeSegments(generation: number, ranges: readonly (readonly Changes[])[]): Promise<Segment[]> {
    const segments: Segment[] = [];
    try {
      for (const part of ranges.flatMap((range) => splitIntoSegments(range, this.#storage.sizes.segmentBytes))) {
        segments.push(await this.#storage.writeSegment(generation, part));
        this.#rememberOutlines(segments.at(-1) as Segment, part);
      }
      return segments;
    } catch (error) {
      // The next sweep collects whatever this leaves.
      this.#storage.deleteBlobs(segments).catch(() => undefined);
      throw error;
    }
  }
}

function countRecords(changes: readonly Changes[]): number {
  return changes.reduce((sum, { records }) => sum + records.length, 0);
}

function includes(segments: readonly Segment[], segment: Segment): boolean {
  return segments.some(({ key }) => key === segment.key);
}
