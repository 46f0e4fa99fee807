import { type Ballot, sameBallot } from "@quorate/synod";

/** A deleted key in this node's store. A later tombstone of the same key is a different object. */
export interface Tombstone {
  readonly key: string;
  readonly accepted: Ballot;
  /** When the tombstone began waiting for collection. */
  readonly sinceMs: number;
}

/** The waiting tombstones for which this node has the same rank, oldest first. */
class Lane {
  /** When the oldest tombstone was last removed, or when all waits were restarted. */
  movedAtMs = 0;
  readonly #waiting = new Map<string, Tombstone>();
  /** Kept between calls: a new iterator would step over all deleted entries again. */
  #walk: Iterator<Tombstone> = this.#waiting.values();
  #oldest: Tombstone | undefined;

  get oldest(): Tombstone | undefined {
    while (this.#waiting.size > 0) {
      if (this.#oldest !== undefined && this.#waiting.get(this.#oldest.key) === this.#oldest) return this.#oldest;
      const { done, value } = this.#walk.next();
      if (done === true) this.#walk = this.#waiting.values();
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
 * The tombstones in this node's store that await garbage collection, up to a limit. Each waits for the settle time,
 * plus `turnMs` for each member that ranks before this one for the key. The wait is extended while those members make
 * progress.
 */
export class Tombstones {
  readonly #max: number;
  readonly #settleMs: number;
  readonly #turnMs: number;
  readonly #known = new Map<string, Tombstone>();
  readonly #held = new Set<string>();
  #rankOf: (key: string) => number = () => 0;
  #lanes: Lane[] = [];

  constructor({ max, settleMs, turnMs }: { readonly max: number; readonly settleMs: number; readonly turnMs: number }) {
    this.#max = max;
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
  holds(key: string): boolean {
    return this.#held.has(key);
  }

  /** Records a tombstone in the store. Returns false if the tracking limit is reached. */
  note(key: string, accepted: Ballot, nowMs: number): boolean {
    const known = this.#known.get(key);
    // Only the key's promise has changed, so the wait does not restart.
    if (known !== undefined && sameBallot(known.accepted, accepted)) return true;
    if (known === undefined && this.#known.size >= this.#max) return false;
    this.#wait({ key, accepted, sinceMs: nowMs });
    return true;
  }

  /** Records that the store no longer has a tombstone for this key. Returns true if one was tracked. */
  forget(key: string, nowMs: number): boolean {
    const known = this.#known.get(key);
    if (known === undefined) return false;
    this.#known.delete(key);
    const lane = this.#lane(key);
    lane.delete(key);
    const { oldest } = lane;
    // Only removing the oldest counts as progress: other members may keep collecting newer keys and not know this one.
    if (oldest === undefined || known.sinceMs <= oldest.sinceMs) lane.movedAtMs = nowMs;
    return true;
  }

  /**
   * Takes a due tombstone, preferring keys for which this node ranks first. The caller must later release or dismiss
   * it.
   */
  takeDue(nowMs: number): Tombstone | undefined {
    for (const [rank, lane] of this.#lanes.entries()) {
      const { oldest } = lane;
      if (oldest === undefined) continue;
      const dueMs = Math.max(oldest.sinceMs + this.#settleMs, lane.movedAtMs) + rank * this.#turnMs;
      if (dueMs > nowMs) continue;
      lane.delete(oldest.key);
      this.#held.add(oldest.key);
      return oldest;
    }
    return undefined;
  }

  /** Requeues a taken tombstone with a wait that starts at `sinceMs`, if the store still has it. */
  release({ key }: Tombstone, sinceMs: number): void {
    this.#held.delete(key);
    const known = this.#known.get(key);
    if (known !== undefined) this.#wait({ ...known, sinceMs });
  }

  /** Drops a taken tombstone because the cluster has none for its key. A newer tombstone of the key is requeued. */
  dismiss(tombstone: Tombstone, nowMs: number): void {
    this.#held.delete(tombstone.key);
    const known = this.#known.get(tombstone.key);
    if (known === tombstone) this.#known.delete(tombstone.key);
    else if (known !== undefined) this.#wait({ ...known, sinceMs: nowMs });
  }

  /**
   * Restarts all waits after collection was blocked, so that members that rank before this one get their full turns.
   */
  restart(nowMs: number): void {
    for (const lane of this.#lanes) lane.movedAtMs = nowMs;
  }

  /** Recomputes the ranks of all keys after a membership change. */
  rank(rankOf: (key: string) => number, nowMs: number): void {
    this.#rankOf = rankOf;
    this.#lanes = [];
    for (const tombstone of this.#known.values()) this.#enter(tombstone);
    this.restart(nowMs);
  }

  #wait(tombstone: Tombstone): void {
    const { key } = tombstone;
    this.#known.delete(key);
    this.#known.set(key, tombstone);
    this.#enter(tombstone);
  }

  #enter(tombstone: Tombstone): void {
    const { key } = tombstone;
    if (this.#held.has(key)) return;
    this.#lane(key).add(tombstone);
  }

  #lane(key: string): Lane {
    const rank = this.#rankOf(key);
    while (this.#lanes.length <= rank) this.#lanes.push(new Lane());
    return this.#lanes[rank] as Lane;
  }
}
