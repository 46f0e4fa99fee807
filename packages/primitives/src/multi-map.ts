const none: ReadonlySet<never> = new Set();

/** A map from keys to sets of values. A key without values takes no memory. */
export class MultiMap<Key, Value> {
  readonly #sets = new Map<Key, Set<Value>>();

  /** The number of keys that have values. */
  get size(): number {
    return this.#sets.size;
  }

  /** Returns the values of a key in insertion order. */
  get(key: Key): ReadonlySet<Value> {
    return this.#sets.get(key) ?? none;
  }

  add(key: Key, value: Value): void {
    const values = this.#sets.get(key);
    if (values === undefined) this.#sets.set(key, new Set([value]));
    else values.add(value);
  }

  /** Returns whether the key had the value. */
  delete(key: Key, value: Value): boolean {
    const values = this.#sets.get(key);
    if (values?.delete(value) !== true) return false;
    if (values.size === 0) this.#sets.delete(key);
    return true;
  }

  [Symbol.iterator](): Iterator<readonly [Key, ReadonlySet<Value>]> {
    return this.#sets.entries();
  }
}
