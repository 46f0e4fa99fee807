import { finalizeHash } from "@quorate/primitives";

/** A seeded random number generator. */
export interface Random {
  /** A number in [0, 1). */
  nextFloat(): number;
  /** An integer in [0, limit). */
  below(limit: number): number;
  /** A number in [least, most). */
  between(least: number, most: number): number;
  /** Returns true with the given probability. */
  chance(probability: number): boolean;
  /** One of the items; throws if there are none. */
  pick<Item>(items: readonly Item[]): Item;
  /** A shuffled copy of the items. */
  shuffled<Item>(items: readonly Item[]): Item[];
  /** An independent generator, whose sequence is unaffected by later use of this one. */
  fork(): Random;
}

/** Creates a generator from a 32-bit seed. It mixes a counter with multiplications and shifts, like a hash function. */
export function createSeededRandom(seed: number): Random {
  let state = seed >>> 0;
  const nextFloat = (): number => {
    state = (state + 0x9e3779b9) >>> 0;
    return finalizeHash(state) / 2 ** 32;
  };
  const below = (limit: number): number => Math.floor(nextFloat() * limit);
  return {
    nextFloat,
    below,
    between: (least, most) => least + nextFloat() * (most - least),
    chance: (probability) => nextFloat() < probability,
    pick(items) {
      const item = items[below(items.length)];
      if (item === undefined) throw new RangeError("there is nothing to pick from");
      return item;
    },
    shuffled(items) {
      const keyed = items.map((item) => ({ item, order: nextFloat() }));
      return keyed.toSorted((a, b) => a.order - b.order).map(({ item }) => item);
    },
    fork: () => createSeededRandom(below(2 ** 32)),
  };
}
