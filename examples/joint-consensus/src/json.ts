// Paxos treats values as opaque bytes. This example stores JSON.

/** Encodes a value for a register. */
export function encode(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** Decodes the value of a register, which is undefined if it was never written. */
export function decode(bytes: Uint8Array | undefined): unknown {
  return bytes === undefined ? undefined : JSON.parse(new TextDecoder().decode(bytes));
}
