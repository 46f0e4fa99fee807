import { type Ballot, sameBallot } from "@quorate/synod";

/** A deleted key in this node's store. A later tombstone of the same key is a different object. */
export interface Tombstone {
  readonly key: string;
  readonly accepted: Ballot;
  /** When the tombstone began waiting for collection. */
  readonly sinceMs: number;
}

/**
 * The waiting tombstones for which this node has the same position in the order of collecting members, oldest first.
 */
class RankQueue {
  /** When the oldest tombstone was last removed, or when all waits were restarted. */
  progressAtMs = 0;
  readonly #waiting = new Map<string, Tombstone>();
  /** Kept between calls: a new iterator would step over all deleted entries again. */
  #iterator: Iterator<Tombstone> = this.#waiting.values();
  #oldest: Tombstone | undefined;

  get oldest(): Tombstone | undefined {
    while (this.#waiting.size > 0) {
      if (this.#oldest !== undefined && this.#waiting.get(this.#oldest.key) === this.#oldest) return this.#oldest;
      const { done, value } = this.#iterator.next();
      if (done === true) this.#iterator = this.#waiting.values();
      else this.#oldest = value;
    }
    return undefined;
  }

  add(tombstone: Tombstone): void {
    this.#waiting.delete(tombstone.key);
    this.#waiting.set(tombstone.key, tombstone);
  }

  delete(key: string): void {
    this.#waiting.delete(key);
  }
}

/**
 * Decides when to collect the tombstones that are in the index window. Each waits for `settleMs`, plus
 * `turnMs` for each member that is due to collect the key before this one. The wait is extended while those members
 * make progress.
 */
export class Tombstones {
  readonly #settleMs: number;
  readonly #turnMs: number;
  readonly #known = new Map<string, Tombstone>();
  readonly #taken = new Set<string>();
  #rankOf: (key: string) => number = () => 0;
  #queues: RankQueue[] = [];

  constructor({ settleMs, turnMs }: { readonly settleMs: number; readonly turnMs: number }) {
    this.#settleMs = settleMs;
    this.#turnMs = turnMs;
  }

  get size(): number {
    return this.#known.size;
  }

  has(key: string): boolean {
    return this.#known.has(key);
  }

  /** Whether the key was taken by `takeDue`, and not released or dismissed since. */
  isTaken(key: string): boolean {
    return this.#taken.has(key);
  }

  /** Records a tombstone in the store. */
  track(key: string, accepted: Ballot, nowMs: number): void {
    const known = this.#known.get(key);
    // Only the key's promise has changed, so the wait does not restart.
    if (known !== undefined && sameBallot(known.accepted, accepted)) return;
    this.#startWait({ key, accepted, sinceMs: nowMs });
  }

  /** Records that the window no longer has a tombstone for this key. */
  untrack(key: string, nowMs: number): void {
    const known = this.#known.get(key);
    if (known === undefined) return;
    this.#known.delete(key);
    const queue = this.#queueOf(key);
    queue.delete(key);
    const { oldest } = queue;
    // Only removing the oldest counts as progress: other members may keep collecting newer keys and not know this one.
    if (oldest === undefined || known.sinceMs <= oldest.sinceMs) queue.progressAtMs = nowMs;
  }

  /**
   * Takes a due tombstone, preferring keys for which this node ranks first. The caller must later release or dismiss
   * it.
   */
  takeDue(nowMs: number): Tombstone | undefined {
    for (const [rank, queue] of this.#queues.entries()) {
      const { oldest } = queue;
      if (oldest === undefined) continue;
      const dueMs = Math.max(oldest.sinceMs + this.#settleMs, queue.progressAtMs) + rank * this.#turnMs;
      if (dueMs > nowMs) continue;
      queue.delete(oldest.key);
      this.#taken.add(oldest.key);
      return oldest;
    }
    return undefined;
  }

  /** Requeues a taken tombstone with a wait that starts at `sinceMs`, if the store still has it. */
  release({ key }: Tombstone, sinceMs: number): void {
    this.#taken.delete(key);
    const known = this.#known.get(key);
    if (known !== undefined) this.#startWait({ ...known, sinceMs });
  }

  /** Drops a taken tombstone because the cluster has none for its key. A newer tombstone of the key is requeued. */
  dismiss(tombstone: Tombstone, nowMs: number): void {
    this.#taken.delete(tombstone.key);
    const known = this.#known.get(tombstone.key);
    if (known === tombstone) this.#known.delete(tombstone.key);
    else if (known !== undefined) this.#startWait({ ...known, sinceMs: nowMs });
  }

  /**
   * Restarts all waits after collection was blocked, so that members that are due to collect a key before this one get
   * their full time.
   */
  restartWaits(nowMs: number): void {
    for (const queue of this.#queues) queue.progressAtMs = nowMs;
  }

  /** Recomputes this node's position in each key's order of collecting members, after a configuration change. */
  rank(rankOf: (key: string) => number, nowMs: number): void {
    this.#rankOf = rankOf;
    this.#queues = [];
    for (const tombstone of this.#known.values()) this.#enqueue(tombstone);
    this.restartWaits(nowMs);
  }

  #startWait(tombstone: Tombstone): void {
    const { key } = tombstone;
    this.#known.delete(key);
    this.#known.set(key, tombstone);
    this.#enqueue(tombstone);
  }

  #enqueue(tombstone: Tombstone): void {
    if (!this.#taken.has(tombstone.key)) this.#queueOf(tombstone.key).add(tombstone);
  }

  #queueOf(key: string): RankQueue {
    const rank = this.#rankOf(key);
    while (this.#queues.length <= rank) this.#queues.push(new RankQueue());
    return this.#queues[rank] as RankQueue;
  }
}
