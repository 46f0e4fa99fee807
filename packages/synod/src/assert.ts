/** Throws if an internal invariant does not hold. The error indicates a bug and is meant to stop the process. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`);
}

/** Marks the default case of an exhaustive `switch`, so that an unhandled variant is a compile error. Always throws. */
export function unreachable(value: never): never {
  throw new Error(`unreachable: ${JSON.stringify(value)}`);
}
