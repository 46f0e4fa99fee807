import { type Ballot, type ProposerId, assert, isBallot } from "@quorate/synod";
import { copyOf } from "./slab.ts";
import { decodeText, encodeText } from "./text.ts";
import { readShortestVarint, varintLength, writeVarint } from "@quorate/varint";

/** The maximum length of a string whose length prefix is one byte. If it is ASCII, it is written without an encoder. */
const shortTextMax = 0x7f;

/** The most memory that a writer keeps for the next record. */
const keptBytesMax = 64 * 1024;

/** Extra capacity for the fields that follow a large payload, so that writing them does not double the buffer. */
const spareBytes = 1024;

/** A cache of the most recently decoded short ASCII strings, so that repeated ids are not decoded again. */
const recentTexts: string[] = [];
const recentTextsMax = 8;
let nextRecent = 0;

/** Builds a compact binary record. Numbers are varints of safe, non-negative integers. */
export class ByteWriter {
  #buffer = new Uint8Array(256);
  #length = 0;
  /** The first `#idsTotal` ids belong to the current record. The rest are stale entries from earlier records. */
  readonly #ids: string[] = [];
  #idsTotal = 0;

  number(value: number): this {
    this.#ensureCapacity(8);
    // Most numbers fit in one byte.
    if (value >>> 0 === value && value < 0x80) this.#buffer[this.#length++] = value;
    else this.#length = writeVarint(this.#buffer, value, this.#length);
    return this;
  }

  bytes(value: Uint8Array): this {
    this.number(value.length);
    this.#ensureCapacity(value.length);
    this.#buffer.set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  text(value: string): this {
    if (value.length > shortTextMax) return this.bytes(encodeText(value));
    // Ids are short and ASCII, so write them in place and avoid the encoder's copy.
    this.#ensureCapacity(1 + value.length);
    const start = this.#length;
    this.#buffer[this.#length++] = value.length;
    for (let index = 0; index < value.length; index++) {
      const unit = value.charCodeAt(index);
      if (unit >= 0x80) {
        this.#length = start;
        return this.bytes(encodeText(value));
      }
      this.#buffer[this.#length++] = unit;
    }
    return this;
  }

  /** Writes an id in full the first time; later in the same record, only its position among the ids. */
  id(value: string): this {
    for (let position = 0; position < this.#idsTotal; position++) {
      if (this.#ids[position] === value) return this.number(position + 1);
    }
    this.#ids[this.#idsTotal++] = value;
    return this.number(0).text(value);
  }

  ballot({ epoch, counter, proposer }: Ballot): this {
    return this.number(epoch).number(counter).id(proposer);
  }

  /** Discards the written bytes. */
  reset(): this {
    this.#length = 0;
    this.#idsTotal = 0;
    return this;
  }

  /** A view of the written bytes, valid until the next write. */
  get written(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Returns the written bytes, which the caller then owns, and resets the writer. */
  finish(): Uint8Array {
    const { written } = this;
    const isLarge = this.#buffer.length > keptBytesMax;
    const hasLittleSpare = this.#buffer.length - this.#length <= spareBytes;
    this.reset();
    // Do not retain the buffer of one large record indefinitely.
    if (isLarge) this.#buffer = new Uint8Array(256);
    return isLarge && hasLittleSpare ? written : copyOf(written);
  }

  #ensureCapacity(size: number): void {
    if (this.#length + size <= this.#buffer.length) return;
    const grown = new Uint8Array(Math.max(this.#buffer.length * 2, this.#length + size + spareBytes));
    grown.set(this.#buffer.subarray(0, this.#length));
    this.#buffer = grown;
  }
}

/** Reads what a {@link ByteWriter} wrote; throws on a short, overlong or unsafe record. */
export class ByteReader {
  readonly #buffer: Uint8Array;
  #offset = 0;
  #ids: string[] | undefined;

  constructor(buffer: Uint8Array) {
    this.#buffer = buffer;
  }

  number(): number {
    const first = this.#buffer[this.#offset];
    if (first !== undefined && first < 0x80) {
      this.#offset++;
      return first;
    }
    const value = readShortestVarint(this.#buffer, this.#offset, this.#buffer.length);
    assert(value >= 0, "malformed record: invalid integer");
    this.#offset += varintLength(value);
    return value;
  }

  /** Returns a view of the record's bytes. Copy it if it may be modified. */
  bytes(): Uint8Array {
    const start = this.#skip(this.number());
    return this.#buffer.subarray(start, this.#offset);
  }

  text(): string {
    const length = this.number();
    const start = this.#skip(length);
    // The same few ids are read repeatedly. Reusing a recent one avoids the decoder and a new string.
    for (const text of recentTexts) if (text.length === length && this.#matchesAt(text, start)) return text;
    const text = decodeText(this.#buffer.subarray(start, this.#offset));
    if (text.length === length && length <= shortTextMax) {
      recentTexts[nextRecent] = text;
      nextRecent = (nextRecent + 1) % recentTextsMax;
    }
    return text;
  }

  #skip(length: number): number {
    const start = this.#offset;
    assert(start + length <= this.#buffer.length, "malformed record: unexpected end of data");
    this.#offset = start + length;
    return start;
  }

  /** Whether the bytes at `start` are this ASCII text. */
  #matchesAt(text: string, start: number): boolean {
    for (let index = 0; index < text.length; index++) {
      if (text.charCodeAt(index) !== this.#buffer[start + index]) return false;
    }
    return true;
  }

  /** Reads an id, which may be a reference to an earlier id in the same record. */
  id(): string {
    const position = this.number();
    if (position > 0) {
      const known = this.#ids?.[position - 1];
      assert(known !== undefined, "malformed record: reference to an id that is not defined yet");
      return known;
    }
    const id = this.text();
    if (this.#ids === undefined) this.#ids = [id];
    else this.#ids.push(id);
    return id;
  }

  ballot(): Ballot {
    const ballot = { epoch: this.number(), counter: this.number(), proposer: this.id() as ProposerId };
    assert(isBallot(ballot), "malformed record: ballot out of range");
    return ballot;
  }

  end(): void {
    assert(this.#offset === this.#buffer.length, "malformed record: trailing bytes");
  }
}

/** Whether two arrays have the same content. */
export function sameBytes(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return true;
}
