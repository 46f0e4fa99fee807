import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readVarint, varintEnd, varintLength, writeVarint } from "./varint.ts";

/** Numbers of every encoded length, including the boundaries between lengths. */
const numbers = fc.oneof(
  fc.maxSafeNat(),
  fc.tuple(fc.nat(53), fc.integer({ min: -1, max: 1 })).map(([bits, by]) => {
    return Math.min(Math.max(2 ** bits + by, 0), Number.MAX_SAFE_INTEGER);
  }),
);

function bytesOf(value: number): Uint8Array {
  const bytes = new Uint8Array(10);
  return bytes.subarray(0, writeVarint(bytes, value, 0));
}

describe("a varint", () => {
  it("is encoded as base-128 digits, least significant first", async () => {
    await fc.assert(
      fc.property(numbers, (value) => {
        const digits: number[] = [];
        for (let rest = BigInt(value); rest > 0n || digits.length === 0; rest /= 128n) digits.push(Number(rest % 128n));
        expect([...bytesOf(value)]).toEqual(digits.map((digit, at) => (at < digits.length - 1 ? digit + 128 : digit)));
      }),
    );
  });

  it("round-trips at any offset with the predicted length, also with zero padding", async () => {
    await fc.assert(
      fc.property(numbers, fc.nat(3), fc.nat(2), (value, offset, zeros) => {
        const bytes = new Uint8Array(20).fill(0xff);
        const end = writeVarint(bytes, value, offset);
        expect(end - offset).toBe(varintLength(value));
        if (zeros > 0) {
          bytes[end - 1] = (bytes[end - 1] ?? 0) | 0x80;
          bytes.fill(0x80, end, end + zeros - 1);
          bytes[end + zeros - 1] = 0;
        }
        expect(readVarint(bytes, offset, bytes.length)).toBe(value);
        expect(varintEnd(bytes, offset, bytes.length)).toBe(end + zeros);
        expect(readVarint(bytes, offset, end + zeros - 1)).toBe(-1);
        expect(varintEnd(bytes, offset, end + zeros - 1)).toBe(-1);
      }),
    );
  });

  it("is read as the error code -2 if it exceeds 2^53 - 1, and as -1 if it is longer than ten bytes", () => {
    const above = Uint8Array.of(0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x10);
    expect([readVarint(above, 0, 8), varintEnd(above, 0, 8)]).toEqual([-2, 8]);
    const largest = new Uint8Array(10).fill(0xff, 0, 9).fill(0x01, 9);
    expect([readVarint(largest, 0, 10), varintEnd(largest, 0, 10)]).toEqual([-2, 10]);
    const endless = new Uint8Array(11).fill(0x80, 0, 10);
    expect([readVarint(endless, 0, 11), varintEnd(endless, 0, 11)]).toEqual([-1, -1]);
  });

  it.each([-1, 0.5, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY])("cannot be written for %d", (value) => {
    expect(() => bytesOf(value)).toThrow(new RangeError(`value must be an integer from 0 to 2^53 - 1, got ${value}`));
  });
});
