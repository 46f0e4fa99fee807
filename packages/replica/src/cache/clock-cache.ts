interface Slot<Value> {
  value: Value;
  weight: number;
  used: boolean;
  /** The turn of the hand in which the entry came. */
  readonly turn: number;
}

/** A small cache restarts its iterator after this many deletions. */
const unseenMax = 1024;

/**
 * A map with a limited weight. It evicts entries that were not used for a whole turn of its hand (the second chance, or
 * clock, algorithm), so that a use costs no more than a flag. Dropping an entry must always be safe.
 */
export class ClockCache<Value> {
  #weightMax: number;
  readonly #slots = new Map<string, Slot<Value>>();
  #weight = 0;
  /** Kept between evictions: a new iterator would step over all deleted entries at the front again. */
  #hand: Iterator<[string, Slot<Value>]> = this.#slots.entries();
  #turn = 0;
  /** Deletions since the hand began its turn. */
  #unseen = 0;

  readonly #onEvicted: ((key: string, value: Value) => void) | undefined;

  /** `onEvicted` is called after an entry has been evicted. */
  constructor(weightMax: number, onEvicted?: (key: string, value: Value) => void) {
    this.#weightMax = weightMax;
    this.#onEvicted = onEvicted;
  }

  /** Sets the weight limit. Nothing is evicted until the next entry is set. */
  limit(weightMax: number): void {
    this.#weightMax = weightMax;
  }

  has(key: string): boolean {
    return this.#slots.has(key);
  }

  get(key: string): Value | undefined {
    const slot = this.#slots.get(key);
    if (slot === undefined) return undefined;
    slot.used = true;
    return slot.value;
  }

  set(key: string, value: Value, weight: number): void {
    const slot = this.#slots.get(key);
    if (slot === undefined) {
      this.#slots.set(key, { value, weight, used: false, turn: this.#turn });
      this.#weight += weight;
    } else {
      this.#weight += weight - slot.weight;
      slot.value = value;
      slot.weight = weight;
      slot.used = true;
    }
    this.#shrink();
  }

  #shrink(): void {
    while (this.#weight > this.#weightMax && this.#slots.size > 0) this.#evict();
  }

  delete(key: string): void {
    const slot = this.#slots.get(key);
    if (slot === undefined) return;
    this.#weight -= slot.weight;
    this.#slots.delete(key);
    // An iterator that is not advanced keeps the map's old tables alive, with all deleted entries in them.
    if (++this.#unseen > this.#slots.size + unseenMax) this.#beginTurn();
  }

  #beginTurn(): void {
    this.#hand = this.#slots.entries();
    this.#turn++;
    this.#unseen = 0;
  }

  /** Moves the hand by one entry, and evicts it unless it was used since the last turn. */
  #evict(): void {
    const next = this.#hand.next();
    // Entries added in this turn come after all older ones, and have had no chance to be used.
    if (next.done === true || next.value[1].turn === this.#turn) return this.#beginTurn();
    const [key, slot] = next.value;
    if (slot.used) slot.used = false;
    else {
      this.delete(key);
      this.#onEvicted?.(key, slot.value);
    }
  }
}
