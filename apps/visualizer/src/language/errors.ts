import type { Value } from "./types.ts";

/** A catchable exception: a value thrown by the program, or `{ name: "Error", message }` thrown by the interpreter. */
export class Thrown extends Error {
  readonly value: Value;

  constructor(value: Value) {
    super("thrown by the interpreted program");
    this.value = value;
  }
}

/** A limit was exceeded. The program cannot catch this error. */
export class LimitReached extends Error {}

/** Throws the equivalent of `throw Error(message)` in the program. */
export function fail(message: string): never {
  throw new Thrown({ name: "Error", message });
}
