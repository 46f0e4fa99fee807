import { type Ballot, sameBallot } from "@quorate/synod";

/** A deleted key in this node's store. A later tombstone of the key is another object. */
export interface Tombstone {
  readonly key: string;
  readonly accepted: Ballot;
  /** Since when it waits. */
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
 * The deleted keys of this node's store that wait to be collected, up to a limit. Each waits for the settle time. If
 * other members come first for the key, it waits for a turn of each of them too, and longer as long as they collect
 * keys.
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
    // Only a promise of the key has changed: no reason to wait longer.
    if (known !== undefined && sameBallot(known.accepted, accepted)) return true;
    if (known === undefined && this.#known.size >= this.#max) return false;
    this.#wait({ key, accepted, sinceMs: nowMs });
    return true;
  }

  /** The store holds no tombstone of this key any more. True if one was known. */
  forget(key: string, nowMs: number): boolean {
    const known = this.#known.get(key);
    if (known === undefined) return false;
    this.#known.delete(key);
    const lane = this.#lane(key);
    lane.delete(key);
    const { oldest } = lane;
    // Only the oldest one counts: other members may go on collecting younger keys and not know of this one.
    if (oldest === undefined || known.sinceMs <= oldest.sinceMs) lane.movedAtMs = nowMs;
    return true;
  }

  /**
   * Takes a tombstone that is due, first those that this node is first to collect. It is held until it is released or
   * dismissed.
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

  /** Lets a held tombstone wait again, from `sinceMs` on, if the store still has it. */
  release({ key }: Tombstone, sinceMs: number): void {
    this.#held.delete(key);
    const known = this.#known.get(key);
    if (known !== undefined) this.#wait({ ...known, sinceMs });
  }

  /** The cluster holds no tombstone for the key of a held one. A later tombstone of the key waits on. */
  dismiss(tombstone: Tombstone, nowMs: number): void {
    this.#held.delete(tombstone.key);
    const known = this.#known.get(tombstone.key);
    if (known === tombstone) this.#known.delete(tombstone.key);
    else if (known !== undefined) this.#wait({ ...known, sinceMs: nowMs });
  }

  /** Nothing could be collected until now, so members that come before this one get their full turns again. */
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
