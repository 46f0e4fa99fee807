/** A copy of the value with the current time in its first eight bytes. */
export function withTimestamp(value: Buffer): Buffer {
  const copy = Buffer.from(value);
  copy.writeDoubleLE(performance.timeOrigin + performance.now());
  return copy;
}

/** The timestamp of a value on this process's clock. Arbitrary if the value has none. */
export function readTimestamp(value: Uint8Array): number {
  return new DataView(value.buffer, value.byteOffset, value.byteLength).getFloat64(0, true) - performance.timeOrigin;
}
