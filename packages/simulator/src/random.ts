import { mixBits } from "@quorate/primitives";

/**
 * A seeded stream of random numbers. A fork depends only on the seed and its name, not on earlier draws. Each component
 * has its own fork, so that a change in one does not shift the others.
 */
export interface Stream {
  /** An integer in [0, 2^32). */
  uint32(): number;
  /** An integer in [0, sides). */
  below(sides: number): number;
  /** An integer in [min, max]. */
  between(min: number, max: number): number;
  /** True with this probability. Consumes a number even if the probability is 0 or 1. */
  chance(probability: number): boolean;
  /** One of the items; throws if there is none. */
  pick<Item>(items: readonly Item[]): Item;
  /** The items in a random order. */
  shuffled<Item>(items: readonly Item[]): readonly Item[];
  fork(name: string): Stream;
}

/** The stream of a seed, an integer in [0, 2^53). */
export function streamOf(seed: number): Stream {
  return new SfcGenerator(seed >>> 0, Math.floor(seed / 2 ** 32) >>> 0);
}

/** An SFC (small fast counting) generator. Its 128-bit state makes collisions of generated IDs negligible. */
class SfcGenerator implements Stream {
  readonly #low: number;
  readonly #high: number;
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;

  constructor(low: number, high: number) {
    this.#low = low;
    this.#high = high;
    this.#a = mixBits(low ^ 0x9e3779b9);
    this.#b = mixBits(high ^ 0x7f4a7c15);
    this.#c = mixBits(low + 0x632be5ab);
    for (let round = 0; round < 12; round++) this.uint32();
  }

  uint32(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0;
    return sum >>> 0;
  }

  below(sides: number): number {
    return Math.floor((this.uint32() / 2 ** 32) * sides);
  }

  between(min: number, max: number): number {
    return min + this.below(max - min + 1);
  }

  chance(probability: number): boolean {
    return this.uint32() / 2 ** 32 < probability;
  }

  pick<Item>(items: readonly Item[]): Item {
    if (items.length === 0) throw new Error("cannot pick from an empty list");
    return items[this.below(items.length)] as Item;
  }

  shuffled<Item>(items: readonly Item[]): readonly Item[] {
    const mixed = [...items];
    for (let last = mixed.length - 1; last > 0; last--) {
      const other = this.below(last + 1);
      [mixed[last], mixed[other]] = [mixed[other] as Item, mixed[last] as Item];
    }
    return mixed;
  }

  fork(name: string): Stream {
    let low = this.#low ^ 0x811c9dc5;
    let high = this.#high ^ 0x85ebca6b;
    for (let index = 0; index < name.length; index++) {
      low = Math.imul(low ^ name.charCodeAt(index), 0x01000193);
      high = Math.imul(high ^ low, 0xc2b2ae35);
    }
    return new SfcGenerator(mixBits(low), mixBits(high));
  }
}

/** Picks an item with a probability proportional to its weight. `roll` is in [0, 1). Undefined if all weights are 0. */
export function pickWeighted<Item>(
  roll: number,
  choices: readonly (readonly [item: Item, weight: number])[],
): Item | undefined {
  let rest = roll * choices.reduce((sum, [, weight]) => sum + weight, 0);
  for (const [item, weight] of choices) {
    if (rest < weight) return item;
    rest -= weight;
  }
  return undefined;
}
