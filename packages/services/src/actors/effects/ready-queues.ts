import type { EffectLimit } from "@quorate/machine";
import { MultiMap, getOrInsert } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { Rights } from "../../auth/rights.ts";
import { ServiceError } from "../../base/error.ts";
import { Heap, type HeapItem } from "../../base/heap.ts";
import { instancePrefix } from "../../base/instance-register.ts";
import type { LimiterIndex } from "./limiter-index.ts";
import { needsPermit } from "./limiter.ts";

/** An entry of the ready queues: one effect with a limit, or all other claimable effects of an instance and type. */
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
  readonly readyMs: number;
  /** Set once a poll has taken the entry: when others may take it again. */
  takenUntilMs?: number | undefined;
  readonly isSuspect: boolean;
  /** Set for an effect with a limit. `limiter` is the name of the register. */
  readonly limited:
    | { readonly id: string; readonly limiter: string; readonly limit: EffectLimit; readonly timeoutMs: number }
    | undefined;
}

interface Item extends HeapItem {
  readonly offer: Offer;
}

/**
 * The entries of a queue that share a limiter, or that have none, oldest first. An exhausted limiter postpones its lane
 * as a whole, so no poll scans a backlog that it may not run.
 */
interface Lane extends HeapItem {
  readonly queue: ReadyQueue;
  readonly limiter: string;
  readonly heap: Heap<Item>;
  /** When an entry was last taken. The lane then waits behind the other ready lanes. */
  servedAtMs: number;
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
  /** The lanes, by when their first entry may be taken. */
  readonly heap: Heap<Lane>;
  readonly lanes: Map<string, Lane>;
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
  readonly #limiters: LimiterIndex;
  /** The lanes of all queues, by limiter. */
  readonly #lanes = new MultiMap<string, Lane>();
  #queueCount = 0;
  #sweptAtMs = 0;

  constructor(clock: Clock, limiters: LimiterIndex) {
    this.#limiters = limiters;
    this.#clock = clock;
  }

  add(offer: Offer): void {
    this.#offers.add(offer.topic, offer);
    for (const queue of this.#queuesOf(offer)) this.#enqueue(queue, offer);
  }

  remove(offer: Offer): void {
    this.#offers.delete(offer.topic, offer);
    for (const { lanes, items } of this.#queuesOf(offer)) {
      const [item, lane] = [items.get(offer), lanes.get(offer.limited?.limiter ?? "")];
      if (item === undefined || lane === undefined) continue;
      items.delete(offer);
      lane.heap.remove(item);
      this.#reposition(lane);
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
   * permit for each entry that needs one; the caller must end these reservations.
   */
  take(queues: readonly ReadyQueue[], countMax: number, bytesMax: number): Offer[] {
    const now = this.#clock.now();
    const taken: Offer[] = [];
    let bytes = 0;
    for (let rest = queues; rest.length > 0; ) {
      rest = rest.filter(({ heap }) => {
        const lane = heap.first;
        const offer = lane?.heap.first?.offer;
        if (lane === undefined || offer === undefined) return false;
        if (lane.priority > now || taken.length >= countMax || bytes >= bytesMax) return false;
        taken.push(offer);
        bytes += offer.bytes;
        lane.servedAtMs = now;
        this.#setTaken(offer, now + takenMs);
        if (needsPermit(offer.limited?.limit)) this.#limiters.reserve(lane.limiter, 1);
        return true;
      });
    }
    return taken;
  }

  /** Returns a taken entry to its position, because it got no permit. */
  putBack(offer: Offer): void {
    if (this.#offers.get(offer.topic).has(offer)) this.#setTaken(offer, undefined);
  }

  /** Must be called when a limiter has changed. */
  limiterChanged(limiter: string): void {
    for (const lane of this.#lanes.get(limiter)) this.#reposition(lane);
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

  #queuesOf({ topic }: Pick<Offer, "topic">): Iterable<ReadyQueue> {
    return this.#queues.get(topic)?.values() ?? [];
  }

  #setTaken(offer: Offer, untilMs: number | undefined): void {
    offer.takenUntilMs = untilMs;
    for (const queue of this.#queuesOf(offer)) this.#enqueue(queue, offer);
  }

  /** Adds an entry to a queue, or moves it there. */
  #enqueue(queue: ReadyQueue, offer: Offer): void {
    if (!admits(queue, offer)) return;
    const limiter = offer.limited?.limiter ?? "";
    const lane = getOrInsert(queue.lanes, limiter, () => {
      const added: Lane = {
        queue,
        limiter,
        heap: new Heap(),
        servedAtMs: Number.NEGATIVE_INFINITY,
        priority: 0,
        index: 0,
      };
      queue.heap.add(added);
      this.#lanes.add(limiter, added);
      return added;
    });
    const [old, item] = [queue.items.get(offer), { offer, priority: offer.takenUntilMs ?? offer.readyMs, index: 0 }];
    if (old !== undefined) lane.heap.remove(old);
    queue.items.set(offer, item);
    lane.heap.add(item);
    this.#reposition(lane);
  }

  /** Moves a lane to the time at which its first entry may be taken, or drops it if it is empty. */
  #reposition(lane: Lane): void {
    const { queue, limiter, servedAtMs } = lane;
    const { first } = lane.heap;
    queue.heap.remove(lane);
    if (first === undefined) {
      queue.lanes.delete(limiter);
      this.#lanes.delete(limiter, lane);
      return;
    }
    const { limited } = first.offer;
    const opensAtMs =
      limited === undefined ? servedAtMs : this.#limiters.opensAtMs(limiter, limited.limit, this.#lanes.size);
    lane.priority = Math.max(first.priority, servedAtMs, opensAtMs);
    queue.heap.add(lane);
    this.dispatch(queue);
  }

  #createQueue(topic: string, scope: string, worker: WorkerScope): ReadyQueue {
    if (this.#queueCount >= 2 * typesMax) {
      throw new ServiceError("OVERLOADED", `workers may poll a node for at most ${typesMax} effect types in total`);
    }
    const queue: ReadyQueue = {
      ...worker,
      heap: new Heap(),
      lanes: new Map(),
      items: new Map(),
      waiters: new Set(),
      usedAtMs: 0,
      wakesAtMs: Number.POSITIVE_INFINITY,
      cancelTimer: () => {},
    };
    for (const offer of this.#offers.get(topic)) this.#enqueue(queue, offer);
    this.#queues.set(topic, (this.#queues.get(topic) ?? new Map<string, ReadyQueue>()).set(scope, queue));
    this.#queueCount++;
    return queue;
  }

  #dropUnusedQueues(): void {
    const now = this.#clock.now();
    if (now - this.#sweptAtMs < unusedMs) return;
    this.#sweptAtMs = now;
    for (const [topic, queues] of this.#queues) {
      for (const [scope, { usedAtMs, waiters, lanes }] of queues) {
        if (now - usedAtMs <= unusedMs || waiters.size > 0) continue;
        for (const [limiter, lane] of lanes) this.#lanes.delete(limiter, lane);
        queues.delete(scope);
        this.#queueCount--;
      }
      if (queues.size === 0) this.#queues.delete(topic);
    }
  }
}

function admits({ rights, version }: WorkerScope, offer: Pick<Offer, "register" | "version">): boolean {
  return offer.version <= version && rights.allows("write", offer.register);
}
