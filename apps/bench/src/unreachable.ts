/** Makes a switch over a union exhaustive: a missing case fails to compile. */
export function unreachable(value: never): never {
  throw new Error(`unexpected ${JSON.stringify(value)}`);
}
