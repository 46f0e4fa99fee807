/**
 * The entries are moved to a new Map after this many deletions per remaining entry, but no fewer than `deletionsMin`.
 */
const deletionsPerEntry = 2;
const deletionsMin = 32;

/**
 * A Map for short-lived entries, such as operations in flight.
 *
 * When V8 rehashes a Map, the old table keeps its entries and points to the new table. Once one table has reached the
 * old generation, it therefore keeps every later table alive, with the deleted entries in it, until a full garbage
 * collection. Moving the entries to a new Map from time to time cuts that chain, so that they die young.
 */
export class ChurnMap<Key, Value> {
  #entries = new Map<Key, Value>();
  #deletions = 0;

  get size(): number {
    return this.#entries.size;
  }

  has(key: Key): boolean {
    return this.#entries.has(key);
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#entries.set(key, value);
  }

  /** Returns whether the key was present. */
  delete(key: Key): boolean {
    if (!this.#entries.delete(key)) return false;
    if (++this.#deletions > deletionsMin + deletionsPerEntry * this.#entries.size) {
      this.#entries = new Map(this.#entries);
      this.#deletions = 0;
    }
    return true;
  }

  clear(): void {
    this.#entries = new Map();
  }

  /** A copy of the keys, in insertion order. */
  keys(): Key[] {
    return [...this.#entries.keys()];
  }

  /** A copy of the values, in insertion order. */
  values(): Value[] {
    return [...this.#entries.values()];
  }
}
