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
