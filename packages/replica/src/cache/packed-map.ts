import { HashIndex, hashString } from "./hash-index.ts";

/** The size of a segment, unless the map is small. */
const segmentBytesMax = 256 * 1024;
const segmentsMin = 8;
/** The maximum entry size, as a fraction of a segment. Larger entries would waste the ends of segments. */
const entryShare = 1 / 8;
/** The maximum entry size in any map. */
export const entryBytesMax: number = segmentBytesMax * entryShare;
/**
 * The fraction of the space used by live entries above which the map grows or evicts. A higher value moves entries more
 * often.
 */
const liveShare = 4 / 5;
/** After this many consecutive full segments, the next one is emptied, which bounds the latency of an insert. */
const fullSegmentsMax = 16;
/** Entry addresses have 32 bits. */
const wordsMax = 2 ** 32;

/**
 * An entry consists of three header words (hash, key length, value length), then the key and the value, padded to a
 * word boundary.
 */
const headerWords = 3;
/** A flag in the key length that marks a key stored with two bytes per character. */
const wideFlag = 2 ** 31;

interface Segment {
  readonly words: Uint32Array;
  readonly bytes: Uint8Array;
  /** The index of the first word after the last entry. */
  end: number;
}

/**
 * A map of byte arrays with a memory limit, excluding the index. It is stored off-heap, so millions of entries cost the
 * garbage collector nothing. When it is full, the oldest entries are evicted.
 *
 * Entries are appended to a segment. When that is full, the next one is reused after compacting its live entries to its
 * start. If most entries are live, segments are added, up to the limit.
 */
export class PackedMap {
  readonly #segmentWords: number;
  readonly #segmentsMax: number;
  readonly #segments: Segment[] = [];
  /** The segment that is being filled. */
  #current = -1;
  #liveWords = 0;
  readonly #index = new HashIndex();
  #wanted = "";
  readonly #isWanted = (address: number): boolean =>
    keyEquals(this.#segmentOf(address), this.#wordOffsetOf(address), this.#wanted);

  constructor(bytesMax: number) {
    this.#segmentWords = Math.floor(Math.min(segmentBytesMax, bytesMax / segmentsMin) / 4);
    this.#segmentsMax = Math.floor(Math.min(bytesMax / 4, wordsMax - 1) / Math.max(1, this.#segmentWords));
  }

  has(key: string): boolean {
    return this.#findAddress(key) !== 0;
  }

  /** Returns a view of a key's value, which is valid until the map is modified. */
  get(key: string): Uint8Array | undefined {
    const address = this.#findAddress(key);
    if (address === 0) return undefined;
    const { words, bytes } = this.#segmentOf(address);
    const at = this.#wordOffsetOf(address);
    const start = (at + headerWords) * 4 + keySizeInBytes(words, at);
    return bytes.subarray(start, start + (words[at + 2] as number));
  }

  delete(key: string): void {
    const address = this.#findAddress(key);
    if (address === 0) return;
    this.#dropEntry(this.#segmentOf(address), this.#wordOffsetOf(address), address);
  }

  /** Stores a copy of the value. The entry is silently dropped if it is too large or the index rejects it. */
  set(key: string, value: Uint8Array): void {
    this.delete(key);
    const isWide = /[\u0100-\uffff]/.test(key);
    const keyBytes = key.length * (isWide ? 2 : 1);
    const length = headerWords + Math.ceil((keyBytes + value.length) / 4);
    if (length > this.#segmentWords * entryShare) return;
    const segment = this.#ensureSpace(length);
    const { words, bytes, end } = segment;
    const hash = hashString(key);
    if (!this.#index.add(hash, this.#current * this.#segmentWords + end)) return;
    words[end] = hash;
    words[end + 1] = keyBytes + (isWide ? wideFlag : 0);
    words[end + 2] = value.length;
    const start = (end + headerWords) * 4;
    writeKey(bytes, start, key, isWide);
    bytes.set(value, start + keyBytes);
    segment.end += length;
    this.#liveWords += length;
  }

  /** Returns the address of a key's entry, or 0 if it is absent. */
  #findAddress(key: string): number {
    this.#wanted = key;
    return this.#index.find(hashString(key), this.#isWanted);
  }

  #segmentOf(address: number): Segment {
    return this.#segments[Math.floor(address / this.#segmentWords)] as Segment;
  }

  #wordOffsetOf(address: number): number {
    return address % this.#segmentWords;
  }

  #dropEntry({ words }: Segment, at: number, address: number): void {
    this.#liveWords -= entrySizeInWords(words, at);
    this.#index.remove(words[at] as number, address);
  }

  /** Returns the current segment, with space for `length` words. */
  #ensureSpace(length: number): Segment {
    for (let full = 0; ; full++) {
      const segment = this.#segments[this.#current];
      if (segment !== undefined && segment.end + length <= this.#segmentWords) return segment;
      const isTight = this.#liveWords >= this.#segments.length * this.#segmentWords * liveShare;
      if (this.#segments.length < this.#segmentsMax && (isTight || full >= fullSegmentsMax)) this.#addSegment();
      else {
        this.#current = (this.#current + 1) % this.#segments.length;
        this.#recycleSegment(this.#segments[this.#current] as Segment, full < fullSegmentsMax);
      }
    }
  }

  #addSegment(): void {
    const buffer = new ArrayBuffer(this.#segmentWords * 4);
    // Word 0 stays unused, because address 0 means "absent".
    this.#segments.push({ words: new Uint32Array(buffer), bytes: new Uint8Array(buffer), end: 1 });
    this.#current = this.#segments.length - 1;
  }

  #recycleSegment(segment: Segment, keepsLiveEntries: boolean): void {
    const { words, end } = segment;
    const base = this.#current * this.#segmentWords;
    const liveMax = keepsLiveEntries ? this.#segmentsMax * this.#segmentWords * liveShare : 0;
    segment.end = 1;
    for (let at = 1, length = 0; at < end; at += length) {
      length = entrySizeInWords(words, at);
      const hash = words[at] as number;
      if (!this.#index.has(hash, base + at)) continue;
      if (this.#liveWords > liveMax) {
        this.#dropEntry(segment, at, base + at);
        continue;
      }
      if (at !== segment.end) {
        this.#index.move(hash, base + at, base + segment.end);
        words.copyWithin(segment.end, at, at + length);
      }
      segment.end += length;
    }
  }
}

function keySizeInBytes(words: Uint32Array, at: number): number {
  return (words[at + 1] as number) % wideFlag;
}

/** Returns the size of an entry in words. */
function entrySizeInWords(words: Uint32Array, at: number): number {
  return headerWords + Math.ceil((keySizeInBytes(words, at) + (words[at + 2] as number)) / 4);
}

function writeKey(bytes: Uint8Array, start: number, key: string, isWide: boolean): void {
  for (let index = 0, at = start; index < key.length; index++) {
    const unit = key.charCodeAt(index);
    bytes[at++] = unit;
    if (isWide) bytes[at++] = unit >>> 8;
  }
}

function keyEquals({ words, bytes }: Segment, at: number, key: string): boolean {
  const isWide = (words[at + 1] as number) >= wideFlag;
  if (keySizeInBytes(words, at) !== key.length * (isWide ? 2 : 1)) return false;
  for (let index = 0, from = (at + headerWords) * 4; index < key.length; index++) {
    const low = bytes[from++] as number;
    const unit = isWide ? low + ((bytes[from++] as number) << 8) : low;
    if (unit !== key.charCodeAt(index)) return false;
  }
  return true;
}
