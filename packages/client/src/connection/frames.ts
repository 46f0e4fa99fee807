const headBytes = 5;

/** Frames a message for a gRPC stream: a compression flag (0), the length, and the message. */
export function encodeFrame(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(headBytes + message.length);
  frame[0] = 0;
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, headBytes);
  return frame;
}

/** Reassembles the messages of a gRPC stream from chunks. */
export class FrameReader {
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** The length of the message being read, once its prefix has arrived. */
  #length: number | undefined;

  /**
   * Returns the messages that this chunk completes. Throws on a compressed message: the client never offers
   * compression.
   */
  push(chunk: Buffer): readonly Buffer[] {
    const messages: Buffer[] = [];
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    for (;;) {
      if (this.#length === undefined) {
        if (this.#bytes < headBytes) return messages;
        const head = this.#take(headBytes);
        if (head[0] !== 0) throw new Error("compressed responses are not supported");
        this.#length = head.readUInt32BE(1);
      }
      if (this.#bytes < this.#length) return messages;
      messages.push(this.#take(this.#length));
      this.#length = undefined;
    }
  }

  #take(length: number): Buffer {
    const all = this.#chunks.length === 1 ? (this.#chunks[0] ?? Buffer.alloc(0)) : Buffer.concat(this.#chunks);
    this.#chunks = [all.subarray(length)];
    this.#bytes -= length;
    return all.subarray(0, length);
  }
}
