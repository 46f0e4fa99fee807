interface Slot<Value> {
  value: Value;
  weight: number;
  used: boolean;
  /** The sweep of the clock hand during which the entry was inserted. */
  readonly sweep: number;
}

/** The number of deletions after which a small cache restarts its eviction iterator. */
const deletionsMax = 1024;

/**
 * A map with a weight limit. It evicts entries that were not used during a full sweep of its hand (the clock, or
 * second-chance, algorithm), so that a hit only sets a flag. Evicting an entry must always be safe.
 */
export class ClockCache<Value> {
  #weightMax: number;
  readonly #slots = new Map<string, Slot<Value>>();
  #weight = 0;
  /** The iterator is kept between evictions, because a new one would scan all deleted entries at the front again. */
  #hand: Iterator<[string, Slot<Value>]> = this.#slots.entries();
  #sweep = 0;
  /** The number of deletions since the current sweep began. */
  #deletions = 0;

  readonly #onEvicted: ((key: string, value: Value) => void) | undefined;

  /** `onEvicted` is called after an entry has been evicted. */
  constructor(weightMax: number, onEvicted?: (key: string, value: Value) => void) {
    this.#weightMax = weightMax;
    this.#onEvicted = onEvicted;
  }

  /** Sets the weight limit. Nothing is evicted until the next entry is set. */
  setLimit(weightMax: number): void {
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
      this.#slots.set(key, { value, weight, used: false, sweep: this.#sweep });
      this.#weight += weight;
    } else {
      this.#weight += weight - slot.weight;
      slot.value = value;
      slot.weight = weight;
      slot.used = true;
    }
    while (this.#weight > this.#weightMax && this.#slots.size > 0) this.#advanceHand();
  }

  delete(key: string): void {
    const slot = this.#slots.get(key);
    if (slot === undefined) return;
    this.#weight -= slot.weight;
    this.#slots.delete(key);
    // An iterator that is not advanced keeps the map's old tables alive, with all deleted entries in them.
    slot.value = undefined as Value;
    if (++this.#deletions > this.#slots.size + deletionsMax) this.#beginSweep();
  }

  #beginSweep(): void {
    this.#hand = this.#slots.entries();
    this.#sweep++;
    this.#deletions = 0;
  }

  /** Advances the hand by one entry, and evicts that entry unless it was used since the last sweep. */
  #advanceHand(): void {
    const next = this.#hand.next();
    // Entries added during this sweep come after all older ones, and have had no chance to be used.
    if (next.done === true || next.value[1].sweep === this.#sweep) return this.#beginSweep();
    const [key, slot] = next.value;
    if (slot.used) slot.used = false;
    else {
      const { value } = slot;
      this.delete(key);
      this.#onEvicted?.(key, value);
    }
  }
}
