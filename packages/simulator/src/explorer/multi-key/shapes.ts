import type { Ballot } from "@quorate/synod";
import { textOf } from "../../text.ts";
import { Interner } from "../interner.ts";

/** A part of a state. Equal parts are one object, so that the steps on them can be memoized. */
export interface Part<Value> {
  readonly value: Value;
  readonly id: number;
  /** Identifies the value apart from its ballots. */
  readonly shape: number;
  /** The counters of the value's ballots, in order of appearance and without the zero ballot. */
  readonly counters: readonly number[];
}

/** Splits values into a shape and ballots, so that states can be compared by the order of their ballots alone. */
export class Shapes {
  readonly #parts = new Map<string, Part<unknown>>();
  readonly #texts = new Interner<string>((text) => text);
  readonly #bytes = new WeakMap<Uint8Array, number>();

  intern<Value>(value: Value): Part<Value> {
    const counters: number[] = [];
    const shape = this.#texts.intern(this.#describe(value, counters));
    const create = () => ({ value, id: this.#parts.size, shape, counters });
    return this.#parts.getOrInsertComputed(`${shape} ${counters.join()}`, create) as Part<Value>;
  }

  #describe(value: unknown, counters: number[]): string {
    if (typeof value !== "object" || value === null) return String(value);
    if (value instanceof Uint8Array) return `#${this.#numberOf(value)}`;
    if ("counter" in value) {
      const { counter } = value as Ballot;
      if (counter > 0) counters.push(counter);
      return counter > 0 ? "ballot" : "zero";
    }
    let text = "{";
    for (const [name, field] of Object.entries(value))
      if (field !== undefined) text += `${name}:${this.#describe(field, counters)},`;
    return `${text}}`;
  }

  #numberOf(bytes: Uint8Array): number {
    return this.#bytes.getOrInsertComputed(bytes, () => this.#texts.intern(textOf(bytes)));
  }
}

/** Caches a function of two parts. It must not return undefined. */
export function memoize<First, Second, Result>(
  compute: (first: First, second: Second) => Result,
): (first: Part<First>, second: Part<Second>) => Result {
  const results: Map<number, Result>[] = [];
  return (first, second) => {
    const row = (results[first.id] ??= new Map());
    let result: Result | undefined = row.get(second.id);
    if (result === undefined) row.set(second.id, (result = compute(first.value, second.value)));
    return result;
  };
}
