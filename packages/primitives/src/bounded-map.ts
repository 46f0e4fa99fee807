import { WeightedMap } from "./weighted-map.ts";

/**
 * A map of at most `sizeMax` entries, which evicts the least recently written one. An entry with a long key counts as
 * several. Reads do not affect the order.
 */
export class BoundedMap<Key, Value> extends WeightedMap<Key, Value> {
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  override set(key: Key, value: Value): this {
    this.delete(key);
    super.set(key, value);
    while (this.weight > this.#sizeMax && this.size > Math.min(1, this.#sizeMax))
      this.delete(this.keys().next().value as Key);
    return this;
  }
}
