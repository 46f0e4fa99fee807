import { varintLength, writeVarint } from "@quorate/varint";
import { bytesType, doubleType, shortTextLength, varintType, viewOf } from "./wire-format.ts";

/** A chunk that has grown beyond this many times its usual size is not used for further messages. */
const sharedGrowthMax = 4;

/**
 * Writes the protobuf wire format field by field, without intermediate objects. Every field is written, even with its
 * default value. A varint must be an integer between 0 and 2^53 - 1, or a RangeError is thrown.
 */
export class WireWriter {
  readonly #chunkBytes: number;
  #chunk: Buffer;
  #view: DataView;
  /** The start of the current message in the chunk. Earlier bytes belong to finished messages. */
  #start = 0;
  #position = 0;
  /** For each open nested message: the offset of its content, and the bytes reserved for its length prefix. */
  readonly #contents: number[] = [];
  readonly #reserved: number[] = [];
  #depth = 0;

  /** Messages are allocated from chunks of this size. An idle writer keeps up to four times as much. */
  constructor(chunkBytes: number = 64 * 1024) {
    this.#chunkBytes = chunkBytes;
    this.#chunk = Buffer.allocUnsafeSlow(chunkBytes);
    this.#view = viewOf(this.#chunk);
  }

  /** The bytes written since the last {@link finish}. */
  get length(): number {
    return this.#position - this.#start;
  }

  /** Makes room for this many more bytes, so that the message is not moved while they are written. */
  reserve(bytes: number): void {
    if (this.#position + bytes > this.#chunk.length) this.#grow(bytes);
  }

  /** Writes an integer or enum field. */
  varint(field: number, value: number): void {
    this.reserve(20);
    this.#varint(field * 8 + varintType);
    this.#varint(value);
  }

  /** Writes a uint64 field, given as a number or a decimal string. */
  uint64(field: number, value: number | string): void {
    const asNumber = Number(value);
    if (Number.isSafeInteger(asNumber)) return this.varint(field, asNumber);
    this.reserve(20);
    this.#varint(field * 8 + varintType);
    let rest = BigInt.asUintN(64, BigInt(value));
    for (; rest >= 0x80n; rest >>= 7n) this.#chunk[this.#position++] = Number(rest & 0x7fn) | 0x80;
    this.#chunk[this.#position++] = Number(rest);
  }

  bool(field: number, value: boolean): void {
    this.varint(field, value ? 1 : 0);
  }

  double(field: number, value: number): void {
    this.reserve(18);
    this.#varint(field * 8 + doubleType);
    this.#view.setFloat64(this.#position, value, true);
    this.#position += 8;
  }

  /** Writes a string field as UTF-8. A lone surrogate becomes U+FFFD. */
  text(field: number, value: string): void {
    const { length } = value;
    if (length <= shortTextLength) {
      this.reserve(11 + length);
      this.#varint(field * 8 + bytesType);
      if (this.#tryWriteAscii(value)) return;
    } else {
      this.reserve(10);
      this.#varint(field * 8 + bytesType);
    }
    const bytes = Buffer.byteLength(value);
    this.reserve(10 + bytes);
    this.#varint(bytes);
    this.#position += this.#chunk.write(value, this.#position, bytes, "utf8");
  }

  bytes(field: number, value: Uint8Array): void {
    const { length } = value;
    this.reserve(20 + length);
    this.#varint(field * 8 + bytesType);
    this.#varint(length);
    this.#chunk.set(value, this.#position);
    this.#position += length;
  }

  /** Writes the tag and the length of a field, whose bytes the caller appends to the finished message. */
  bytesPrefix(field: number, length: number): void {
    this.reserve(20);
    this.#varint(field * 8 + bytesType);
    this.#varint(length);
  }

  /** Appends fields that are already encoded. */
  fields(encoded: Uint8Array): void {
    this.reserve(encoded.length);
    this.#chunk.set(encoded, this.#position);
    this.#position += encoded.length;
  }

  /** Inserts encoded fields before everything written since the last {@link finish}. No nested message may be open. */
  prepend(encoded: Uint8Array): void {
    this.reserve(encoded.length);
    this.#chunk.copyWithin(this.#start + encoded.length, this.#start, this.#position);
    this.#chunk.set(encoded, this.#start);
    this.#position += encoded.length;
  }

  /**
   * Starts a nested message, which {@link end} completes. `expectedBytes` estimates its size. If the length prefix
   * turns out to have a different width, the content has to be moved.
   */
  begin(field: number, expectedBytes = 0): void {
    this.reserve(20);
    this.#varint(field * 8 + bytesType);
    const reserved = varintLength(expectedBytes);
    this.#position += reserved;
    this.#contents[this.#depth] = this.#position;
    this.#reserved[this.#depth] = reserved;
    this.#depth++;
  }

  /** Completes the innermost nested message and returns its size in bytes. */
  end(): number {
    const level = this.#depth - 1;
    const reserved = this.#reserved[level];
    if (reserved === undefined || level < 0)
      throw new Error("internal error: WireWriter.end() was called without a matching begin()");
    let content = this.#contents[level] ?? 0;
    const length = this.#position - content;
    const moved = varintLength(length) - reserved;
    if (moved !== 0) {
      this.reserve(moved);
      // Read the offset again, because reserving space may have moved the message to a new buffer.
      content = this.#contents[level] ?? 0;
      this.#chunk.copyWithin(content + moved, content, content + length);
    }
    this.#position = content - reserved;
    this.#varint(length);
    this.#position += length;
    this.#depth = level;
    return length;
  }

  /** Returns the encoded message, which the caller then owns, and starts a new one. */
  finish(): Buffer {
    if (this.#depth !== 0)
      throw new Error("internal error: WireWriter.finish() was called after begin() without a matching end()");
    const message = this.#chunk.subarray(this.#start, this.#position);
    this.#start = this.#position;
    // Later messages would keep a large chunk alive so long that only a full garbage collection could free it.
    if (this.#chunk.length > sharedGrowthMax * this.#chunkBytes) this.#grow(0);
    return message;
  }

  /** Discards everything written since the last {@link finish}. */
  reset(): void {
    this.#position = this.#start;
    this.#depth = 0;
  }

  #tryWriteAscii(value: string): boolean {
    const chunk = this.#chunk;
    const { length } = value;
    let position = this.#position;
    chunk[position++] = length;
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index);
      if (code >= 0x80) return false;
      chunk[position++] = code;
    }
    this.#position = position;
    return true;
  }

  #varint(value: number): void {
    try {
      this.#position = writeVarint(this.#chunk, value, this.#position);
    } catch (error) {
      this.reset();
      throw error;
    }
  }

  /** Allocates a new buffer and moves the unfinished message to its start. */
  #grow(bytes: number): void {
    const written = this.#position - this.#start;
    // Double only the bytes written so far, not the requested size: one large field does not predict another.
    const chunk = Buffer.allocUnsafeSlow(this.#chunkBytes + 2 * written + bytes);
    this.#chunk.copy(chunk, 0, this.#start, this.#position);
    for (let level = 0; level < this.#depth; level++) {
      this.#contents[level] = (this.#contents[level] ?? 0) - this.#start;
    }
    this.#chunk = chunk;
    this.#view = viewOf(chunk);
    this.#start = 0;
    this.#position = written;
  }
}
