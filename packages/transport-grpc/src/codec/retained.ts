/** A value is not copied if the rest of its frame is at most this fraction of its size. */
const overheadMax = 1 / 16;

/**
 * Returns the bytes of a received value, for use after its frame has been processed. A view retains the whole frame, so
 * the value is copied unless it makes up nearly all of the frame.
 */
export function retainValue(view: Uint8Array, copy: (bytes: Uint8Array) => Uint8Array): Uint8Array {
  const { buffer, byteOffset, length } = view;
  return buffer.byteLength - length <= length * overheadMax ? new Uint8Array(buffer, byteOffset, length) : copy(view);
}
