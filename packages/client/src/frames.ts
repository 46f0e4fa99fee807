// The framing of gRPC messages, shared with the servers of this repository. It is not part of the public API.

export { checkCompression } from "@quorate/protos/compression";

const headerBytes = 5;

/** Adds gRPC's prefix to a message: a flag for compression, and the length. */
export function frame(message: Uint8Array, flag: number = 0): Buffer {
  const framed = Buffer.allocUnsafe(headerBytes + message.length);
  framed[0] = flag;
  framed.writeUInt32BE(message.length, 1);
  framed.set(message, headerBytes);
  return framed;
}

/** Splits a byte stream into gRPC messages. */
export class FrameReader {
  readonly #checkPrefix: (length: number, flag: number) => void;
  #header: Buffer | undefined;
  #partial: { readonly flag: number; readonly length: number; message: Buffer; filled: number } | undefined;

  /** `checkPrefix` throws to reject a message before memory is allocated for it. */
  constructor(checkPrefix: (length: number, flag: number) => void) {
    this.#checkPrefix = checkPrefix;
  }

  /** The memory that an incomplete message occupies. */
  get bufferedBytes(): number {
    return this.#partial?.length ?? this.#header?.length ?? 0;
  }

  /** Returns the messages that the chunk completes. */
  push(chunk: Buffer): { readonly flag: number; readonly message: Buffer }[] {
    const frames = [];
    const data = this.#header === undefined ? chunk : Buffer.concat([this.#header, chunk]);
    this.#header = undefined;
    for (let offset = 0; offset < data.length;) {
      if (this.#partial === undefined) {
        if (data.length - offset < headerBytes) {
          this.#header = Buffer.from(data.subarray(offset));
          break;
        }
        const length = data.readUInt32BE(offset + 1);
        this.#checkPrefix(length, data.readUInt8(offset));
        // A view would keep the socket's whole buffer alive. The rest is allocated when it arrives: the caller may pause
        // first, and an empty buffer that is filled much later hides that growth from the garbage collector.
        const message = Buffer.allocUnsafe(Math.min(length, data.length - offset - headerBytes));
        this.#partial = { flag: data.readUInt8(offset), length, message, filled: 0 };
        offset += headerBytes;
      } else if (this.#partial.message.length < this.#partial.length) {
        const start = this.#partial.message;
        this.#partial.message = Buffer.allocUnsafe(this.#partial.length);
        start.copy(this.#partial.message);
      }
      const copied = data.copy(this.#partial.message, this.#partial.filled, offset);
      offset += copied;
      this.#partial.filled += copied;
      if (this.#partial.filled < this.#partial.length) break;
      frames.push(this.#partial);
      this.#partial = undefined;
    }
    return frames;
  }
}
