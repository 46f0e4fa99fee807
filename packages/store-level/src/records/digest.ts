import { finalizeHash } from "@quorate/primitives";
import type { Change } from "../leveldb/database.ts";
import { kinds } from "./record.ts";

/**
 * A store's digest is the sum of the hashes of its registers and metadata records (R52). A checksum reveals a record
 * that has changed, but only the digest reveals one that is missing or was replaced by its older version.
 */
export function isDigested(key: Uint8Array): boolean {
  return key[0] === kinds.register || key[0] === kinds.meta;
}

/** Hashes a key and the record in a range of `bytes`. The record's last four bytes, its checksum, stand for all of it. */
export function hashEntry(key: Uint8Array, keyLength: number, bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start;
  for (let at = 0; at < keyLength; at++) hash = Math.imul(hash ^ (key[at] as number), fnvPrime);
  for (let at = Math.max(start, end - 4); at < end; at++) hash = Math.imul(hash ^ (bytes[at] as number), fnvPrime);
  return finalizeHash(hash) | 0;
}

/** Returns what a record adds to the digest. An absent one adds nothing. */
function hashRecord(key: Buffer, record: Buffer | undefined): number {
  return record === undefined ? 0 : hashEntry(key, key.length, record, 0, record.length);
}

/** Adds modulo 2^32. */
export function addHash(sum: number, hash: number): number {
  return (sum + hash) | 0;
}

const fnvPrime = 0x01000193;

/** The size of each of the two generations of remembered hashes, and the overhead of an entry. */
const generationBytes = 1024 ** 2;
const entryBytes = 64;

/** The digest after a batch, and the hashes of the records that the batch writes, by key in Latin-1. */
export interface DigestUpdate {
  readonly sum: number;
  readonly hashes: ReadonlyMap<string, number>;
}

/**
 * Keeps the digest up to date. That requires the hash of each record that a batch replaces. An acceptor has read or
 * written most registers shortly before it changes them, so their hashes are remembered, and few need another read.
 */
export class RunningDigest {
  #sum: number;
  #recent = new Map<string, number>();
  #older = new Map<string, number>();
  #recentBytes = 0;

  constructor(sum: number) {
    this.#sum = sum;
  }

  /**
   * Remembers the result of a get. If damage has falsified it, the next write of the key carries the error into the
   * digest, so that overwriting the record does not hide it.
   */
  onRead(keys: readonly Buffer[], records: readonly (Buffer | undefined)[]): void {
    for (const [at, key] of keys.entries()) this.#remember(key.toString("latin1"), hashRecord(key, records[at]));
  }

  /** Computes the effect of a batch. No other batch may be written until {@link onWritten} is called with the result. */
  async plan(
    changes: readonly Change[],
    get: (keys: readonly Buffer[]) => Promise<readonly (Buffer | undefined)[]>,
  ): Promise<DigestUpdate> {
    const hashes = new Map<string, number>();
    const unknown: Buffer[] = [];
    let sum = this.#sum;
    for (const [key, record] of changes) {
      if (!isDigested(key)) continue;
      const name = key.toString("latin1");
      const previous = hashes.get(name) ?? this.#recent.get(name) ?? this.#older.get(name);
      if (previous === undefined) unknown.push(key);
      const hash = hashRecord(key, record);
      hashes.set(name, hash);
      sum = addHash(sum, hash - (previous ?? 0));
    }
    const records = unknown.length === 0 ? [] : await get(unknown);
    for (const [at, key] of unknown.entries()) sum = addHash(sum, -hashRecord(key, records[at]));
    return { sum, hashes };
  }

  onWritten({ sum, hashes }: DigestUpdate): void {
    this.#sum = sum;
    for (const [name, hash] of hashes) this.#remember(name, hash);
  }

  #remember(name: string, hash: number): void {
    const { size } = this.#recent;
    if (this.#recent.set(name, hash).size === size) return;
    this.#recentBytes += name.length + entryBytes;
    if (this.#recentBytes < generationBytes) return;
    [this.#older, this.#recent, this.#recentBytes] = [this.#recent, new Map(), 0];
  }
}
