import { readVarint as readAnyVarint, varintLength } from "@quorate/varint";

// The integer encoding of all stored records.

export { varintLength, writeVarint } from "@quorate/varint";

/**
 * Reads the varint at `offset`, which occupies `varintLength(value)` bytes. Returns -1 if it is truncated by `end`,
 * exceeds 2^53 - 1 or is not in its shortest form.
 */
export function readVarint(bytes: Uint8Array, offset: number, end: number): number {
  const value = readAnyVarint(bytes, offset, end);
  return value >= 0 && (bytes[offset + varintLength(value) - 1] as number) < 0x80 ? value : -1;
}
