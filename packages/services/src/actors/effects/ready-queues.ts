import { MultiMap } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { Rights } from "../../auth/rights.ts";
import { ServiceError } from "../../base/error.ts";
import { Heap, type HeapItem } from "../../base/heap.ts";
import { instancePrefix } from "../../base/instance-register.ts";

/** An entry of the ready queues: an instance that has a claimable effect of one type. */
export interface Offer {
  readonly register: string;
  /** The machine and the type; see {@link topicOf}. */
  readonly topic: string;
  readonly type: string;
  /** The version of the machine that started the effect. */
  readonly version: number;
  /** The size of the next effect's input. */
  readonly bytes: number;
  /** When this node may claim the effect, on its monotonic clock. */
  readyMs: number;
}

interface Item extends HeapItem {
  readonly offer: Offer;
}

/** The properties of a worker that determine which effects of a topic it may claim. */
export interface WorkerScope {
  readonly rights: Rights;
  /** The highest version of the machine whose effects the worker can run. */
  readonly version: number;
}

/**
 * The ready-queue entries of one topic (machine and effect type) that workers with the same scope may claim, oldest
 * first.
 */
export interface ReadyQueue extends WorkerScope {
  readonly heap: Heap<Item>;
  readonly items: Map<Offer, Item>;
  /** The waiting polls, in order of arrival. */
  readonly waiters: Set<() => void>;
  usedAtMs: number;
  wakesAtMs: number;
  cancelTimer: () => void;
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

/**
 * Returns the queue key for a machine and effect type. Effects that may be crashing their workers have their own, so
 * that they do not block the others while a worker may not take them.
 */
export function topicOf(machine: string, type: string, isSuspect: boolean): string {
  return (isSuspect ? "suspect " : "") + instancePrefix(machine) + type;
}

/**
 * Matches claimable effects with polls. Workers with the same permissions and machine version share a queue, so a
 * worker never scans effects that it may not run. Adding, removing and taking an entry take logarithmic time.
 */
export class ReadyQueues {
  readonly #clock: Clock;
  readonly #offers = new MultiMap<string, Offer>();
  /** The queues by topic, then by the workers' machine version and the instances that they may write. */
  readonly #queues = new Map<string, Map<string, ReadyQueue>>();
  #queueCount = 0;
  #sweptAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(offer: Offer): void {
    this.#offers.add(offer.topic, offer);
    for (const queue of this.#queues.get(offer.topic)?.values() ?? []) {
      enqueue(queue, offer);
      this.dispatch(queue);
    }
  }

  remove(offer: Offer): void {
    this.#offers.delete(offer.topic, offer);
    for (const { heap, items } of this.#queues.get(offer.topic)?.values() ?? []) {
      const item = items.get(offer);
      if (item !== undefined) heap.remove(item);
      items.delete(offer);
    }
  }

  /** Whether a worker has recently polled this node for the topic. */
  isWanted(topic: string): boolean {
    this.#dropUnusedQueues();
    return this.#queues.has(topic);
  }

  /** The queues from which a worker takes effects of these types. */
  queuesFor(machine: string, types: readonly string[], worker: WorkerScope, isSuspect = false): ReadyQueue[] {
    this.#dropUnusedQueues();
    const scope = JSON.stringify([worker.version, worker.rights.within("write", instancePrefix(machine))]);
    return types.map((type) => {
      const topic = topicOf(machine, type, isSuspect);
      const queue = this.#queues.get(topic)?.get(scope) ?? this.#createQueue(topic, scope, worker);
      queue.usedAtMs = this.#clock.now();
      return queue;
    });
  }

  /** Takes ready entries from the queues in turn, up to `countMax` entries and about `bytesMax` of input. */
  take(queues: readonly ReadyQueue[], countMax: number, bytesMax: number): Offer[] {
    const now = this.#clock.now();
    const taken: Offer[] = [];
    let bytes = 0;
    for (let rest = queues; rest.length > 0; ) {
      rest = rest.filter(({ heap }) => {
        const offer = heap.first?.offer;
        if (offer === undefined || offer.readyMs > now || taken.length >= countMax || bytes >= bytesMax) return false;
        taken.push(offer);
        bytes += offer.bytes;
        this.remove(offer);
        offer.readyMs = now + takenMs;
        this.add(offer);
        return true;
      });
    }
    return taken;
  }

  /**
   * Wakes the first waiting poll when the queue has a ready entry. That poll must call this again after taking its
   * share.
   */
  dispatch(queue: ReadyQueue): void {
    const [wake] = queue.waiters;
    const atMs = queue.heap.first?.priority;
    const now = this.#clock.now();
    if (wake !== undefined && atMs !== undefined && atMs >= queue.wakesAtMs && atMs > now) return;
    queue.cancelTimer();
    queue.wakesAtMs = Number.POSITIVE_INFINITY;
    if (wake === undefined || atMs === undefined) return;
    if (atMs <= now) return wake();
    queue.wakesAtMs = atMs;
    queue.cancelTimer = this.#clock.after(Math.ceil(Math.min(atMs - now, unusedMs)), () => {
      queue.wakesAtMs = Number.POSITIVE_INFINITY;
      this.dispatch(queue);
    });
  }

  #createQueue(topic: string, scope: string, worker: WorkerScope): ReadyQueue {
    if (this.#queueCount >= 2 * typesMax) {
      throw new ServiceError("OVERLOADED", `workers may poll a node for at most ${typesMax} effect types in total`);
    }
    const queue: ReadyQueue = {
      ...worker,
      heap: new Heap(),
      items: new Map(),
      waiters: new Set(),
      usedAtMs: 0,
      wakesAtMs: Number.POSITIVE_INFINITY,
      cancelTimer: () => {},
    };
    for (const offer of this.#offers.get(topic)) enqueue(queue, offer);
    this.#queues.set(topic, (this.#queues.get(topic) ?? new Map<string, ReadyQueue>()).set(scope, queue));
    this.#queueCount++;
    return queue;
  }

  #dropUnusedQueues(): void {
    const now = this.#clock.now();
    if (now - this.#sweptAtMs < unusedMs) return;
    this.#sweptAtMs = now;
    for (const [topic, queues] of this.#queues) {
      for (const [scope, { usedAtMs, waiters }] of queues) {
        if (now - usedAtMs > unusedMs && waiters.size === 0 && queues.delete(scope)) this.#queueCount--;
      }
      if (queues.size === 0) this.#queues.delete(topic);
    }
  }
}

function enqueue({ rights, version, heap, items }: ReadyQueue, offer: Offer): void {
  if (offer.version > version) return;
  if (!rights.allows("write", offer.register)) return;
  const item = { offer, priority: offer.readyMs, index: 0 };
  items.set(offer, item);
  heap.add(item);
}
