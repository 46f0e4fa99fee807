import { MultiMap, Timer } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { Rights } from "../../store/auth/rights.ts";
import { ServiceError } from "../../store/base/error.ts";
import { Heap } from "../../store/base/heap.ts";
import { instancePrefix } from "../../store/base/instance-register.ts";
import { topicOf } from "./effect-entries.ts";
import { type Item, Subqueue, type Offer, isSameOffer } from "./subqueue.ts";
import type { LimiterIndex } from "./limiter-index.ts";
import { needsPermit } from "./limiter.ts";

/** The index that holds the entries which are not in memory. */
export interface QueueSource {
  /** The unit of all limits on memory. */
  readonly windowEntriesMax: () => number;
  readonly isEmpty: () => boolean;
  /** Asks for the queue's subqueues to be read from the index. */
  readonly load: (queue: ReadyQueue) => void;
}

/** The properties of a worker that determine which effects of a topic it may claim. */
export interface WorkerScope {
  readonly rights: Rights;
  /** The highest version of the machine whose effects the worker can run. */
  readonly version: number;
}

/**
 * The ready-queue entries of one topic (machine and effect type) that workers with the same scope may claim.
 */
export interface ReadyQueue extends WorkerScope {
  readonly topic: string;
  /** The subqueues, by when their first entry may be taken. */
  readonly heap: Heap<Subqueue<ReadyQueue>>;
  /** The subqueues by limiter, in the order in which they were opened. The first has no limiter, and is never closed. */
  readonly subqueues: Map<string, Subqueue<ReadyQueue>>;
  readonly subqueuesToRead: Set<Subqueue<ReadyQueue>>;
  /** Whether the index may have subqueues that are not in memory, and that only a new pass would find. */
  hasUnseenSubqueues: boolean;
  isInPass: boolean;
  /** Whether the pass has found a ready subqueue, which is the next to be opened. */
  isSubqueueWaiting: boolean;
  isDropped: boolean;
  /** The waiting polls, in order of arrival. */
  readonly waiters: Set<() => void>;
  usedAtMs: number;
  /** Wakes the first waiting poll when the first entry becomes ready. */
  readonly timer: Timer;
}

/** A queue that no poll has used for this long is dropped. It exceeds the longest poll. */
const unusedMs = 60_000;
/**
 * The maximum number of polled effect types. Each has two queues, one of them for effects that may be crashing their
 * workers.
 */
const typesMax = 50_000;
/**
 * An entry that a poll has taken becomes available again after this long, unless the poll has claimed its effect by
 * then.
 */
const takenMs = 1_000;
/** Each subqueue may hold this many entries, and each queue this many subqueues with a limiter, whatever the others hold. */
const guaranteedCount = 2;

/**
 * Matches claimable effects with polls. Workers with the same permissions and machine version share a queue, so a
 * worker never scans effects that it may not run. Adding, removing and taking an entry take logarithmic time.
 *
 * Memory holds only the topics that workers poll, and only the first entries of some of their subqueues (R48).
 */
export class ReadyQueues {
  readonly #clock: Clock;
  readonly #source: QueueSource;
  /** The entries of all queues, by instance. */
  readonly #items = new MultiMap<string, Item<ReadyQueue>>();
  /** The queues by topic, then by the workers' machine version and the instances that they may write. */
  readonly #queues = new Map<string, Map<string, ReadyQueue>>();
  readonly #limiters: LimiterIndex;
  /** The subqueues of all queues, by limiter. */
  readonly #subqueues = new MultiMap<string, Subqueue<ReadyQueue>>();
  #itemCount = 0;
  #subqueueCount = 0;
  #queueCount = 0;
  #sweptAtMs = 0;

  constructor(clock: Clock, limiters: LimiterIndex, source: QueueSource) {
    this.#limiters = limiters;
    this.#clock = clock;
    this.#source = source;
  }

  /** The number of entries and subqueues in memory. */
  get size(): number {
    return this.#itemCount + this.#subqueueCount;
  }

  /** Replaces the entries of an instance. One that stays keeps its position. */
  replace(register: string, offers: readonly Offer[]): void {
    for (const offer of offers) {
      for (const queue of this.admitting(offer)) {
        const limiter = offer.limited?.limiter ?? "";
        const subqueue =
          queue.subqueues.get(limiter) ??
          (queue.isSubqueueWaiting ? undefined : this.openSubqueue(queue, limiter, true));
        if (subqueue !== undefined) this.fill(subqueue, [offer]);
        else queue.hasUnseenSubqueues = true;
        this.#requestReads(queue);
      }
    }
    for (const item of this.#items.get(register)) {
      if (offers.some((offer) => isSameOffer(offer, item.offer))) continue;
      this.#remove(item);
      this.#reposition(item.subqueue);
    }
  }

  /** Adds entries to a subqueue, as far as they belong in memory. */
  fill(subqueue: Subqueue<ReadyQueue>, offers: readonly Offer[]): void {
    if (subqueue.queue.subqueues.get(subqueue.limiter) !== subqueue) return;
    for (const offer of offers) {
      if (this.#itemsOf(offer).some((item) => item.subqueue === subqueue) || !subqueue.accepts(offer)) continue;
      const item = { offer, subqueue, priority: offer.readyMs, index: 0 };
      subqueue.heap.add(item);
      this.#items.add(offer.register, item);
      this.#itemCount++;
    }
    // The read found only the entries of other workers.
    if (offers.length === 0) subqueue.readSize = Math.min(2 * subqueue.readSize, this.#batchMax);
    if (subqueue.heap.size > 2 * this.#batchMax) this.#truncate(subqueue, this.#batchMax);
    else this.#reposition(subqueue);
    this.#limitEntries();
  }

  /**
   * Opens a subqueue if there is memory for it. With `mayEvict`, it may take the place of the queue's oldest subqueue, if that
   * is blocked or has had its turn.
   */
  openSubqueue(queue: ReadyQueue, limiter: string, mayEvict: boolean): Subqueue<ReadyQueue> | undefined {
    const isScarce = this.#subqueueCount - this.#queueCount >= this.#source.windowEntriesMax();
    const mayHaveEntries = !holdsAllSubqueues(queue);
    if (queue.subqueues.size > (isScarce ? guaranteedCount : this.#batchMax)) {
      const [, oldest] = queue.subqueues.values();
      if (!mayEvict || oldest === undefined || this.#awaitsTurn(oldest)) return undefined;
      this.#closeSubqueue(oldest);
      queue.hasUnseenSubqueues = true;
    }
    const readSize = Math.max(guaranteedCount, Math.floor(this.#batchMax / Math.max(1, queue.subqueues.size)));
    const subqueue = new Subqueue(queue, limiter, readSize, mayHaveEntries);
    queue.subqueues.set(limiter, subqueue);
    queue.heap.add(subqueue);
    if (subqueue.needsRead) queue.subqueuesToRead.add(subqueue);
    this.#subqueues.add(limiter, subqueue);
    this.#subqueueCount++;
    return subqueue;
  }

  /** Whether an entry could be taken now if it were in the queue. */
  isReady(queue: ReadyQueue, offer: Offer): boolean {
    return Math.max(offer.readyMs, this.#opensAtMs(queue, offer)) <= this.#clock.now();
  }

  /** Whether a worker has recently polled for an instance's effects of a topic, and the local store has none for it. */
  lacks(register: string, topic: string): boolean {
    this.#dropUnusedQueues();
    if ([...this.#items.get(register)].some(({ offer }) => offer.topic === topic)) return false;
    return [...this.#queuesOf({ topic })].some(
      (queue) =>
        queue.rights.allows("write", register) &&
        holdsAllSubqueues(queue) &&
        [...queue.subqueues.values()].every(({ holdsAll }) => holdsAll),
    );
  }

  /** Discards all entries, and reads them again. */
  reload(): void {
    for (const queue of [...this.#queues.values()].flatMap((queues) => [...queues.values()])) {
      for (const subqueue of queue.subqueues.values()) this.#closeSubqueue(subqueue);
      this.#startQueue(queue);
    }
  }

  /** The queues from which a worker takes effects of these types. */
  queuesFor(machine: string, types: readonly string[], worker: WorkerScope, isSuspect = false): ReadyQueue[] {
    this.#dropUnusedQueues();
    const scope = JSON.stringify([worker.version, worker.rights.within("write", instancePrefix(machine))]);
    return types.map((type) => {
      const topic = topicOf(machine, type, isSuspect);
      const queue = this.#queues.get(topic)?.get(scope) ?? this.#createQueue(topic, scope, worker);
      queue.usedAtMs = this.#clock.now();
      this.#requestReads(queue);
      return queue;
    });
  }

  /** The queues whose workers may claim an effect. */
  admitting(offer: Pick<Offer, "register" | "topic" | "version">): ReadyQueue[] {
    return [...this.#queuesOf(offer)].filter((queue) => admits(queue, offer));
  }

  /** Whether an entry could be taken from any of these queues. */
  hasReady(queues: readonly ReadyQueue[]): boolean {
    return queues.some(({ heap: { first } }) => first !== undefined && first.priority <= this.#clock.now());
  }

  /**
   * Takes ready entries from the queues in turn, up to `countMax` entries and about `bytesMax` of input. Reserves a
   * permit for each entry that needs one; the caller must return these permits.
   */
  take(queues: readonly ReadyQueue[], countMax: number, bytesMax: number): Offer[] {
    const now = this.#clock.now();
    const taken: Offer[] = [];
    let bytes = 0;
    for (let rest = queues; rest.length > 0;) {
      rest = rest.filter(({ heap }) => {
        const subqueue = heap.first;
        const offer = subqueue?.heap.first?.offer;
        if (subqueue === undefined || offer === undefined) return false;
        if (subqueue.priority > now || taken.length >= countMax || bytes >= bytesMax) return false;
        taken.push(offer);
        bytes += offer.bytes;
        subqueue.servedAtMs = now;
        subqueue.readSize = Math.min(subqueue.readSize + 2, this.#batchMax);
        this.#setTaken(offer, now + takenMs);
        if (needsPermit(offer.limited?.limit)) this.#limiters.reserve(subqueue.limiter, 1);
        return true;
      });
    }
    return taken;
  }

  /** Returns a taken entry to its position, because it got no permit. */
  putBack(offer: Offer): void {
    this.#setTaken(offer, undefined);
  }

  /** Must be called when a limiter has changed. */
  limiterChanged(limiter: string): void {
    for (const subqueue of this.#subqueues.get(limiter)) this.#reposition(subqueue);
  }

  /**
   * Wakes the first waiting poll when the queue has a ready entry. That poll must call this again after taking its
   * share.
   */
  dispatch(queue: ReadyQueue): void {
    const [wake] = queue.waiters;
    const atMs = queue.heap.first?.priority ?? Number.POSITIVE_INFINITY;
    const now = this.#clock.now();
    if (wake === undefined || atMs <= now) {
      queue.timer.cancel();
      wake?.();
    } else if (Number.isFinite(atMs)) queue.timer.fireBy(now + Math.ceil(Math.min(atMs - now, unusedMs)));
  }

  #queuesOf({ topic }: Pick<Offer, "topic">): Iterable<ReadyQueue> {
    return this.#queues.get(topic)?.values() ?? [];
  }

  /** The maximum number of entries in one read, and of subqueues with a limiter in one queue. */
  get #batchMax(): number {
    return Math.max(guaranteedCount, Math.floor(this.#source.windowEntriesMax() / 4));
  }

  #itemsOf(offer: Offer): Item<ReadyQueue>[] {
    return [...this.#items.get(offer.register)].filter((item) => isSameOffer(item.offer, offer));
  }

  #setTaken(offer: Offer, untilMs: number | undefined): void {
    for (const item of this.#itemsOf(offer)) {
      item.subqueue.heap.remove(item);
      item.priority = untilMs ?? item.offer.readyMs;
      item.subqueue.heap.add(item);
      this.#reposition(item.subqueue);
    }
  }

  #remove(item: Item<ReadyQueue>): void {
    item.subqueue.heap.remove(item);
    this.#items.delete(item.offer.register, item);
    this.#itemCount--;
  }

  #truncate(subqueue: Subqueue<ReadyQueue>, count: number): void {
    for (const item of subqueue.truncate(count)) this.#remove(item);
    this.#reposition(subqueue);
  }

  /** Cuts all subqueues to an equal share if together they hold too many entries. The busy ones then grow again. */
  #limitEntries(): void {
    const sharedMax = this.#source.windowEntriesMax();
    if (this.#itemCount <= 2 * (sharedMax + guaranteedCount * this.#subqueueCount)) return;
    const subqueues = [...this.#subqueues].flatMap(([, each]) => [...each]).filter(({ heap }) => heap.size > 0);
    for (const subqueue of subqueues)
      this.#truncate(subqueue, guaranteedCount + Math.floor(sharedMax / subqueues.length));
  }

  #awaitsTurn({ servedAtMs, heap, priority }: Subqueue<ReadyQueue>): boolean {
    return servedAtMs === Number.NEGATIVE_INFINITY && (heap.size === 0 || priority <= this.#clock.now());
  }

  #closeSubqueue(subqueue: Subqueue<ReadyQueue>): void {
    const { queue, limiter, heap } = subqueue;
    while (heap.first !== undefined) this.#remove(heap.first);
    queue.heap.remove(subqueue);
    queue.subqueues.delete(limiter);
    queue.subqueuesToRead.delete(subqueue);
    this.#subqueues.delete(limiter, subqueue);
    this.#subqueueCount--;
  }

  /** Moves a subqueue to the time at which its first entry may be taken, or closes it if it is empty. */
  #reposition(subqueue: Subqueue<ReadyQueue>): void {
    const { queue, limiter, servedAtMs } = subqueue;
    const { first } = subqueue.heap;
    if (first === undefined && subqueue.holdsAll && limiter !== "") this.#closeSubqueue(subqueue);
    else {
      queue.heap.remove(subqueue);
      subqueue.priority =
        first === undefined
          ? Number.POSITIVE_INFINITY
          : Math.max(first.priority, servedAtMs, this.#opensAtMs(queue, first.offer));
      queue.heap.add(subqueue);
      if (subqueue.needsRead) queue.subqueuesToRead.add(subqueue);
      else queue.subqueuesToRead.delete(subqueue);
      this.dispatch(queue);
    }
    this.#requestReads(queue);
  }

  #opensAtMs(queue: ReadyQueue, { limited }: Offer): number {
    if (limited === undefined) return Number.NEGATIVE_INFINITY;
    const awaitedCount = holdsAllSubqueues(queue) ? this.#subqueues.size : this.#limiters.size;
    return this.#limiters.opensAtMs(limited.limiter, limited.limit, awaitedCount);
  }

  #requestReads(queue: ReadyQueue): void {
    if (queue.subqueuesToRead.size > 0 || !holdsAllSubqueues(queue)) this.#source.load(queue);
  }

  #startQueue(queue: ReadyQueue): void {
    queue.hasUnseenSubqueues = !this.#source.isEmpty();
    this.openSubqueue(queue, "", false);
    this.#requestReads(queue);
  }

  #createQueue(topic: string, scope: string, worker: WorkerScope): ReadyQueue {
    if (this.#queueCount >= 2 * typesMax) {
      throw new ServiceError("OVERLOADED", `workers may poll a node for at most ${typesMax} effect types in total`);
    }
    const queue: ReadyQueue = {
      ...worker,
      heap: new Heap(),
      subqueues: new Map(),
      topic,
      subqueuesToRead: new Set(),
      hasUnseenSubqueues: false,
      isInPass: false,
      isSubqueueWaiting: false,
      isDropped: false,
      waiters: new Set(),
      usedAtMs: 0,
      timer: new Timer(this.#clock, () => this.dispatch(queue)),
    };
    this.#startQueue(queue);
    this.#queues.set(topic, (this.#queues.get(topic) ?? new Map<string, ReadyQueue>()).set(scope, queue));
    this.#queueCount++;
    return queue;
  }

  #dropUnusedQueues(): void {
    const now = this.#clock.now();
    if (now - this.#sweptAtMs < unusedMs) return;
    this.#sweptAtMs = now;
    for (const [topic, queues] of this.#queues) {
      for (const [scope, queue] of queues) {
        if (now - queue.usedAtMs <= unusedMs || queue.waiters.size > 0) continue;
        for (const subqueue of queue.subqueues.values()) this.#closeSubqueue(subqueue);
        queue.isDropped = true;
        queues.delete(scope);
        this.#queueCount--;
      }
      if (queues.size === 0) this.#queues.delete(topic);
    }
  }
}

function holdsAllSubqueues({ hasUnseenSubqueues, isInPass }: ReadyQueue): boolean {
  return !hasUnseenSubqueues && !isInPass;
}

/** Whether workers with this scope may claim an effect. */
export function admits({ rights, version }: WorkerScope, offer: Pick<Offer, "register" | "version">): boolean {
  return offer.version <= version && rights.allows("write", offer.register);
}
