import { DecodeError } from "../records/bytes.ts";
import { FileDamage } from "./damage.ts";
import type { Table } from "./manifest.ts";
import type { OpenTableFile } from "./table-file.ts";
import { type Chunk, TableReader, endOfEntries, trailerBytes } from "./table.ts";

export interface TableSource {
  readonly open: (table: Table) => Promise<OpenTableFile>;
  /** The number of bytes that are checked without yielding to the event loop. */
  readonly chunkBytes: number;
  /** Awaited after each chunk is read. */
  readonly pace?: (bytes: number) => Promise<void>;
  readonly onChunk?: (chunk: Chunk) => void;
}

/** In a table, a key is followed by one byte for its type and seven for its sequence number. */
const tagBytes = 8;

const noChunk: Chunk = { bytes: Buffer.alloc(0), offset: 0, blockSizes: [] };

/**
 * Iterates over the entries of consecutive tables, by key and then from the newest version to the oldest. It describes
 * the current entry in its fields and allocates nothing for it, because opening a store visits every entry.
 */
export class TableCursor {
  /** The order in which a get searches: 0 is first. */
  readonly rank: number;
  table: Table;
  /** Only the first `keyLength` bytes are the key. */
  key: Buffer = Buffer.alloc(256);
  keyLength = 0;
  isDeletion = false;
  /** The record lies between `recordStart` and `recordEnd` in this chunk. */
  chunk: Chunk = noChunk;
  recordStart = 0;
  recordEnd = 0;
  readonly #chunks: AsyncGenerator<Chunk, void, void>;
  #at = 0;
  #entriesEnd = 0;
  #nextBlock = 0;
  #nextBlockAt = 0;

  constructor(rank: number, tables: readonly [Table, ...Table[]], source: TableSource) {
    this.rank = rank;
    this.table = tables[0];
    this.#chunks = this.#readChunks(tables, source);
  }

  /** LevelDB's sequence number of the entry. */
  get sequence(): number {
    let sequence = 0;
    for (let at = tagBytes - 1; at > 0; at--) sequence = sequence * 256 + (this.key[this.keyLength + at] as number);
    return sequence;
  }

  /** Moves to the next entry. Returns false if that requires {@link refill}. */
  step(): boolean {
    while (this.#at >= this.#entriesEnd) if (!this.#enterNextBlock()) return false;
    const { bytes } = this.chunk;
    const sharedBytes = this.#readVarint(bytes);
    const length = sharedBytes + this.#readVarint(bytes);
    const recordBytes = this.#readVarint(bytes);
    let at = this.#at;
    this.recordStart = at + length - sharedBytes;
    this.recordEnd = this.recordStart + recordBytes;
    this.#at = this.recordEnd;
    if (length < tagBytes || sharedBytes > this.keyLength + tagBytes || this.recordEnd > this.#entriesEnd) {
      throw this.#damage();
    }
    if (length > this.key.length) this.#growKey(length);
    const { key } = this;
    for (let index = sharedBytes; index < length; index++) key[index] = bytes[at++] as number;
    const tag = length - tagBytes;
    const type = key[tag] as number;
    if (type > 1) throw this.#damage();
    this.keyLength = tag;
    this.isDeletion = type === 0;
    return true;
  }

  /** Reads on, and moves to the next entry. Resolves to false after the last one. */
  async refill(): Promise<boolean> {
    do {
      const { value } = await this.#chunks.next();
      if (value === undefined) return false;
      this.chunk = value;
      this.#nextBlock = 0;
      this.#nextBlockAt = 0;
    } while (!this.step());
    return true;
  }

  /** Whether this cursor's entry precedes the other's. */
  precedes(other: TableCursor): boolean {
    const mine = this.key;
    const theirs = other.key;
    const length = Math.min(this.keyLength, other.keyLength);
    for (let at = 0; at < length; at++)
      if (mine[at] !== theirs[at]) return (mine[at] as number) < (theirs[at] as number);
    return (this.keyLength - other.keyLength || other.sequence - this.sequence || this.rank - other.rank) < 0;
  }

  async close(): Promise<void> {
    await this.#chunks.return();
  }

  async *#readChunks(tables: readonly Table[], source: TableSource): AsyncGenerator<Chunk, void, void> {
    const reader = new TableReader(source.chunkBytes);
    for (const table of tables) {
      const file = await source.open(table);
      this.table = table;
      try {
        for await (const chunk of reader.read(file)) {
          source.onChunk?.(chunk);
          await source.pace?.(chunk.bytes.length);
          yield chunk;
        }
      } finally {
        await file.close();
      }
    }
  }

  #enterNextBlock(): boolean {
    const size = this.chunk.blockSizes[this.#nextBlock];
    if (size === undefined) return false;
    this.#nextBlock++;
    this.#at = this.#nextBlockAt;
    this.#nextBlockAt += size + trailerBytes;
    try {
      this.#entriesEnd = endOfEntries(this.chunk.bytes, this.#at, size);
    } catch (error) {
      throw error instanceof DecodeError ? this.#damage() : error;
    }
    return true;
  }

  #readVarint(bytes: Buffer): number {
    const first = bytes[this.#at] as number;
    if (first >= 128) return this.#readLongVarint(bytes);
    this.#at++;
    return first;
  }

  #readLongVarint(bytes: Buffer): number {
    for (let value = 0, shift = 0; shift < 32; shift += 7) {
      const byte = bytes[this.#at++] as number;
      value |= (byte & 127) << shift;
      if (byte < 128 && value >= 0) return value;
    }
    throw this.#damage();
  }

  #growKey(length: number): void {
    const grown = Buffer.alloc(2 * length);
    grown.set(this.key);
    this.key = grown;
  }

  /** The block's checksum is right, so a compaction has copied the entry from a damaged table. */
  #damage(): FileDamage {
    return new FileDamage(this.table.name, `cannot decode the entry before byte ${this.chunk.offset + this.#at}`);
  }
}
