/** The protobuf wire types in use: varint, 64-bit and length-delimited. */
export const varintType = 0;
export const doubleType = 1;
export const bytesType = 2;

/** Strings up to this length are converted in a JavaScript loop, which is cheaper than a native call. */
export const shortTextLength = 48;

export function viewOf({ buffer, byteOffset, byteLength }: Buffer): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}
