import { WeightedMap } from "./weighted-map.ts";

/**
 * A map of at most `sizeMax` entries, which evicts the least recently written one. An entry with a long key counts as
 * several. Reads do not affect the order.
 */
export class BoundedMap<Key, Value> extends WeightedMap<Key, Value> {
  readonly #sizeMax: number;
  /** Kept between evictions, because a new iterator would step over all evicted entries again. */
  #oldest: Iterator<Key, undefined> | undefined;
  #deletions = 0;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  override set(key: Key, value: Value): this {
    this.delete(key);
    super.set(key, value);
    while (this.weight > this.#sizeMax && this.size > Math.min(1, this.#sizeMax))
      super.delete((this.#oldest ??= this.keys()).next().value as Key);
    return this;
  }

  override delete(key: Key): boolean {
    if (!super.delete(key)) return false;
    // An iterator that is not advanced keeps the map's outgrown tables alive.
    if (++this.#deletions > this.size) [this.#oldest, this.#deletions] = [undefined, 0];
    return true;
  }

  override clear(): void {
    super.clear();
    this.#oldest = undefined;
  }
}
