import { Timer } from "@quorate/primitives";
import type { Clock, IndexEntry, LocalIndex } from "@quorate/replica";
import {
  type GroupHead,
  type WaitingEffect,
  decodeWaiting,
  effectQueues,
  groupHeads,
  subqueueGroup,
} from "./effect-entries.ts";
import type { Subqueue, Offer } from "./subqueue.ts";
import { type ReadyQueue, type ReadyQueues, admits } from "./ready-queues.ts";

/** The dependencies of a {@link QueueLoader}. */
export interface QueueLoaderOptions {
  readonly clock: Clock;
  readonly index: LocalIndex;
  readonly ready: ReadyQueues;
  /** Returns the offers for effects that were read from the index. */
  readonly offersOf: (effects: readonly WaitingEffect[]) => readonly Offer[];
  readonly onError: (error: unknown) => void;
}

/** The reads for one queue. A pass visits each of the queue's subqueues in the index once. */
interface Progress {
  running?: Promise<void> | undefined;
  pass?: AsyncGenerator<GroupHead, void> | undefined;
  /** The subqueue of the pass that waits for memory. */
  next?: GroupHead | undefined;
  isFirstRun: boolean;
  isFirstPass: boolean;
  /** The pass pauses until this time. */
  resumesAtMs: number;
  timer?: Timer;
}

const concurrentReadsMax = 8;
/** The pause after a pass or a failed read, and the shortest pause within a pass. */
const pauseMs = 100;
/** A repeated pass is delayed by this much for each entry that it reads but cannot use, which bounds its CPU time. */
const pauseMsPerEntry = 0.2;

/** Refills the ready queues from the index, and rotates their subqueues if not all fit in memory (R48). */
export class QueueLoader {
  readonly #options: QueueLoaderOptions;
  readonly #progress = new WeakMap<ReadyQueue, Progress>();
  #isStopped = false;

  constructor(options: QueueLoaderOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Starts the reads that a queue needs, unless they are running. */
  load(queue: ReadyQueue): void {
    const initial = (): Progress => ({ isFirstRun: true, isFirstPass: true, resumesAtMs: 0 });
    const progress = this.#progress.getOrInsertComputed(queue, initial);
    // The caller may be in the middle of changing the queue.
    progress.running ??= Promise.resolve().then(() => this.#run(queue, progress));
  }

  /** The running reads of these queues, or only of those that are being filled for the first time. */
  readsOf(queues: readonly ReadyQueue[], isOnlyFirst: boolean): Promise<void>[] {
    return queues.flatMap((queue) => {
      const progress = this.#progress.get(queue);
      return progress?.running !== undefined && (progress.isFirstRun || !isOnlyFirst) ? [progress.running] : [];
    });
  }

  async #run(queue: ReadyQueue, progress: Progress): Promise<void> {
    try {
      while (!this.#isStopped && !queue.isDropped) {
        const mayScan = this.#placeNextSubqueue(queue, progress) && this.#mayContinuePass(queue, progress);
        const subqueues = queue.subqueuesToRead.values().take(concurrentReadsMax).toArray();
        if (subqueues.length === 0 && !mayScan) break;
        const reads = subqueues.map((subqueue) => this.#readSubqueue(subqueue, progress));
        const results = await Promise.allSettled(mayScan ? [...reads, this.#findSubqueues(queue, progress)] : reads);
        if (results.every(({ status }) => status === "fulfilled")) continue;
        for (const result of results) if (result.status === "rejected") this.#options.onError(result.reason);
        [progress.pass, progress.next, queue.hasUnseenSubqueues] = [undefined, undefined, true];
        return this.#resumeAfter(queue, progress, pauseMs);
      }
    } finally {
      progress.running = undefined;
      progress.isFirstRun = false;
    }
  }

  async #readSubqueue(subqueue: Subqueue<ReadyQueue>, progress: Progress): Promise<void> {
    const { index, ready } = this.#options;
    const [group, entriesMax] = [subqueueGroup(subqueue.queue.topic, subqueue.limiter), subqueue.readSize];
    const after = { ...subqueue.beginRead(), group };
    const page = await index.page({ queue: effectQueues.waiting, group, after, entriesMax });
    const offers = this.#admitted(subqueue.queue, page).toSorted((a, b) => a.sequence - b.sequence);
    if (subqueue.limiter !== "") this.#delayPass(progress, page.length - offers.length);
    subqueue.endRead(page[entriesMax - 1]);
    ready.fill(subqueue, offers);
  }

  #admitted(queue: ReadyQueue, entries: readonly IndexEntry[]): Offer[] {
    return this.#options.offersOf(entries.map(decodeWaiting)).filter((offer) => admits(queue, offer));
  }

  #mayContinuePass(queue: ReadyQueue, progress: Progress): boolean {
    if (progress.pass === undefined && !queue.hasUnseenSubqueues) return false;
    const delayMs = progress.resumesAtMs - this.#options.clock.now();
    if (delayMs < (progress.pass === undefined ? 1 : pauseMs)) return true;
    this.#resumeAfter(queue, progress, delayMs);
    return false;
  }

  /** Without a waiting poll the reads stop, and the next poll starts them again. */
  #resumeAfter(queue: ReadyQueue, progress: Progress, delayMs: number): void {
    if (this.#isStopped) return;
    progress.timer ??= new Timer(this.#options.clock, () => {
      if (queue.waiters.size > 0) this.load(queue);
    });
    progress.timer.start(Math.ceil(delayMs));
  }

  /** Continues the pass for a few subqueues. */
  async #findSubqueues(queue: ReadyQueue, progress: Progress): Promise<void> {
    const { index, clock } = this.#options;
    if (progress.pass === undefined) {
      progress.pass = groupHeads(index, effectQueues.waiting, subqueueGroup(queue.topic));
      [queue.hasUnseenSubqueues, queue.isInPass] = [false, true];
    }
    for (let count = 0; count < concurrentReadsMax && this.#placeNextSubqueue(queue, progress); count++) {
      const { done, value } = await progress.pass.next();
      if (done === true || queue.isDropped) {
        [progress.pass, progress.isFirstPass, queue.isInPass] = [undefined, false, false];
        progress.resumesAtMs = Math.max(progress.resumesAtMs, clock.now() + pauseMs);
        return;
      }
      progress.next = value;
    }
  }

  /** Opens or skips the subqueue that the pass has reached. Returns false if the subqueue must wait for its turn. */
  #placeNextSubqueue(queue: ReadyQueue, progress: Progress): boolean {
    if (progress.next === undefined) return true;
    const { ready } = this.#options;
    const { group, entries, isTruncated } = progress.next;
    const limiter = group.slice(subqueueGroup(queue.topic).length);
    const [first] = this.#admitted(queue, entries);
    const isWanted = !queue.subqueues.has(limiter) && (first !== undefined || isTruncated);
    const isReady = isWanted && (first === undefined || ready.isReady(queue, first));
    const isLeftOut = isWanted && ready.openSubqueue(queue, limiter, isReady) === undefined;
    queue.isSubqueueWaiting = isLeftOut && isReady;
    if (queue.isSubqueueWaiting) return false;
    queue.hasUnseenSubqueues ||= isLeftOut;
    if (!isReady) this.#delayPass(progress, entries.length);
    progress.next = undefined;
    return true;
  }

  #delayPass(progress: Progress, entries: number): void {
    if (progress.isFirstPass) return;
    progress.resumesAtMs = Math.max(progress.resumesAtMs, this.#options.clock.now()) + pauseMsPerEntry * entries;
  }
}
