import { readShortestVarint, varintLength } from "@quorate/varint";

/** Thrown by {@link ByteReader} for bytes that do not decode; the caller says which record they belong to. */
export class DecodeError extends Error {
  override readonly name = "DecodeError";
}

/** Reads a byte range strictly: trailing bytes, truncated data and non-minimal varints throw a {@link DecodeError}. */
export class ByteReader {
  readonly #bytes: Buffer;
  readonly #end: number;
  #at: number;

  constructor(bytes: Buffer, start = 0, end: number = bytes.length) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  get position(): number {
    return this.#at;
  }

  byte(): number {
    const byte = this.#at < this.#end ? this.#bytes[this.#at] : undefined;
    if (byte === undefined) throw new DecodeError("unexpected end of data: expected 1 byte, found 0");
    this.#at++;
    return byte;
  }

  /** The next `length` bytes, sharing memory with the source. */
  take(length: number): Buffer {
    this.skip(length);
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  skip(length: number): void {
    if (length > this.remaining)
      throw new DecodeError(`unexpected end of data: expected ${length} bytes, found ${this.remaining}`);
    this.#at += length;
  }

  /** Returns all remaining bytes. */
  rest(): Buffer {
    return this.take(this.remaining);
  }

  /** Like {@link rest}, but returns a plain Uint8Array, because a Buffer compares and serializes differently. */
  plainRest(): Uint8Array {
    const rest = new Uint8Array(this.#bytes.buffer, this.#bytes.byteOffset + this.#at, this.remaining);
    this.#at = this.#end;
    return rest;
  }

  /** Skips the next bytes if they equal `expected`, and returns whether they do. */
  skipIfNext(expected: Uint8Array): boolean {
    if (expected.length > this.remaining) return false;
    for (let index = 0; index < expected.length; index++) {
      if (this.#bytes[this.#at + index] !== expected[index]) return false;
    }
    this.#at += expected.length;
    return true;
  }

  /** A little-endian base-128 integer up to 2^53 - 1. */
  varint(): number {
    const value = readShortestVarint(this.#bytes, this.#at, this.#end);
    if (value < 0) throw new DecodeError("a varint is truncated, above 2^53 - 1 or not in its shortest form");
    this.#at += varintLength(value);
    return value;
  }

  /** Reads a length-prefixed byte string. */
  lengthPrefixed(): Buffer {
    return this.take(this.varint());
  }

  assertEnd(): void {
    if (this.remaining > 0) throw new DecodeError(`${this.remaining} unexpected trailing bytes`);
  }
}
