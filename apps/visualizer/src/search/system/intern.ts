/** Assigns consecutive numbers from 0 to distinct keys, and stores the item first created for each. */
export class InternTable<Item> {
  readonly #numbers = new Map<string, number>();
  readonly #items: Item[] = [];

  /** Returns the number of a key. For a new key, calls `make` with the assigned number to create its item. */
  intern(key: string, make: (number: number) => Item): number {
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#items.length;
    this.#numbers.set(key, number);
    this.#items.push(make(number));
    return number;
  }

  /** The item of an assigned number. */
  at(number: number): Item {
    return this.#items[number] as Item;
  }
}

/** A cache keyed by pairs of numbers below 2^26. */
export class PairCache<Result> {
  readonly #results = new Map<number, Result>();

  get(first: number, second: number, make: () => Result): Result {
    const key = first * 67_108_864 + second;
    let result = this.#results.get(key);
    if (result === undefined) this.#results.set(key, (result = make()));
    return result;
  }
}
