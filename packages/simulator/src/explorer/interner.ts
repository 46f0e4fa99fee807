/** Maps equal values to the same integer, so that a state is a few integers and its transitions can be memoized. */
export class Interner<Value> {
  readonly #numbers = new Map<string, number>();
  readonly #values: Value[] = [];
  readonly #nameOf: (value: Value) => string;

  /** `nameOf` must return the same name for two values exactly if they are interchangeable. */
  constructor(nameOf: (value: Value) => string) {
    this.#nameOf = nameOf;
  }

  intern(value: Value): number {
    return this.#numbers.getOrInsertComputed(this.#nameOf(value), () => this.#values.push(value) - 1);
  }

  lookup(id: number): Value {
    const found = this.#values[id];
    if (found === undefined) throw new Error(`nothing was interned as ${id}`);
    return found;
  }
}
