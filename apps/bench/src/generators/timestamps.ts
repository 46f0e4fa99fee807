/** A copy of the value with the current time in its first eight bytes. */
export function dated(value: Buffer): Buffer {
  const own = Buffer.from(value);
  own.writeDoubleLE(performance.timeOrigin + performance.now());
  return own;
}

/** The timestamp of a value on this process's clock. Arbitrary if the value has none. */
export function dateOf(value: Uint8Array): number {
  return new DataView(value.buffer, value.byteOffset, value.byteLength).getFloat64(0, true) - performance.timeOrigin;
}
