/** The characters of a key that take about as much memory as the rest of a typical entry. */
const charactersPerUnit = 128;

/** How many typical entries an entry with this key counts as, so that a limit on entries also limits their bytes. */
export function keyWeight(key: unknown): number {
  return typeof key === "string" ? 1 + Math.floor(key.length / charactersPerUnit) : 1;
}

/** A map that knows the total {@link keyWeight} of its keys. */
export class WeightedMap<Key, Value> extends Map<Key, Value> {
  #weight = 0;

  get weight(): number {
    return this.#weight;
  }

  override set(key: Key, value: Value): this {
    const { size } = this;
    super.set(key, value);
    if (this.size > size) this.#weight += keyWeight(key);
    return this;
  }

  // The inherited versions of these two methods insert without calling `set`.
  override getOrInsert(key: Key, value: Value): Value {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: Key, create: (key: Key) => Value): Value {
    const known = this.get(key);
    if (known !== undefined || this.has(key)) return known as Value;
    const value = create(key);
    this.set(key, value);
    return value;
  }

  override delete(key: Key): boolean {
    const isDeleted = super.delete(key);
    if (isDeleted) this.#weight -= keyWeight(key);
    return isDeleted;
  }

  override clear(): void {
    super.clear();
    this.#weight = 0;
  }
}
