/** The maximum length of a uint64 varint, in bytes. */
const digitsMax = 10;

/** Returns the number of bytes that {@link writeVarint} writes for `value`. */
export function varintLength(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x200000) return 3;
  if (value < 0x10000000) return 4;
  let length = 5;
  for (let rest = value / 0x800000000; rest >= 1; rest /= 0x80) length++;
  return length;
}

/**
 * Writes `value` at `offset` as a varint in its shortest form, and returns the offset after it. Throws a RangeError
 * unless `value` is an integer from 0 to 2^53 - 1.
 */
export function writeVarint(target: Uint8Array, value: number, offset: number): number {
  let at = offset;
  let rest = value;
  // Bit operations work on 32 bits only.
  if (value >>> 0 !== value) {
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new RangeError(`value must be an integer from 0 to 2^53 - 1, got ${value}`);
    }
    while (rest >= 2 ** 31) {
      target[at++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
  }
  while (rest >= 0x80) {
    target[at++] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  target[at++] = rest;
  return at;
}

/**
 * Reads the varint at `offset`; zero-padded encodings are accepted. Returns -1 if the varint does not end before `end`
 * or within ten bytes, and -2 if its value exceeds 2^53 - 1.
 */
export function readVarint(bytes: Uint8Array, offset: number, end: number): number {
  // Fast path: up to four bytes fit in a 32-bit integer. Subtracting 1 from a byte cancels the continuation bit of the
  // previous byte.
  if (offset + 4 <= end) {
    let value = bytes[offset] as number;
    if (value < 0x80) return value;
    value += ((bytes[offset + 1] as number) - 1) << 7;
    if (value < 0x4000) return value;
    value += ((bytes[offset + 2] as number) - 1) << 14;
    if (value < 0x200000) return value;
    value += ((bytes[offset + 3] as number) - 1) << 21;
    if (value < 0x10000000) return value;
  }
  return readDigits(bytes, offset, end);
}

/**
 * Reads the varint at `offset`, which occupies `varintLength(value)` bytes. Returns -1 if it is truncated by `end`,
 * exceeds 2^53 - 1 or is not in its shortest form.
 */
export function readShortestVarint(bytes: Uint8Array, offset: number, end: number): number {
  const value = readVarint(bytes, offset, end);
  return value >= 0 && (bytes[offset + varintLength(value) - 1] as number) < 0x80 ? value : -1;
}

function readDigits(bytes: Uint8Array, offset: number, end: number): number {
  const last = Math.min(end, offset + digitsMax);
  let value = 0;
  let scale = 1;
  for (let at = offset; at < last; at++) {
    const byte = bytes[at] as number;
    if (byte < 0x80) {
      value += byte * scale;
      return value > Number.MAX_SAFE_INTEGER ? -2 : value;
    }
    value += (byte & 0x7f) * scale;
    scale *= 0x80;
  }
  return -1;
}

/**
 * Returns the offset after the varint at `offset`, whatever its value, or -1 if it does not end before `end` or within
 * ten bytes.
 */
export function varintEnd(bytes: Uint8Array, offset: number, end: number): number {
  const last = Math.min(end, offset + digitsMax);
  for (let at = offset; at < last; at++) if ((bytes[at] as number) < 0x80) return at + 1;
  return -1;
}
