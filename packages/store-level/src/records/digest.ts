import { finalizeHash } from "@quorate/primitives";
import type { Change } from "../leveldb/database.ts";
import { RecentHashes } from "./recent-hashes.ts";
import { kinds } from "./record.ts";

/**
 * A store's digest is the sum of the hashes of its registers and metadata records (R52). A checksum reveals a record
 * that has changed, but only the digest reveals one that is missing or was replaced by its older version.
 */
export function isDigested(key: Uint8Array): boolean {
  return key[0] === kinds.register || key[0] === kinds.meta;
}

/**
 * Hashes a key and the record in a range of `bytes`. The record's last four bytes, its checksum, stand for all of it.
 */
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

/**
 * Keeps the digest up to date. That requires the hash of each record that a batch replaces. An acceptor has read or
 * written most registers shortly before it changes them, so their hashes are remembered, and few need another read.
 */
export class RunningDigest {
  #sum: number;
  readonly #recent = new RecentHashes();
  /** The hashes of all metadata records. They are few, and each transaction writes a new one without reading it. */
  readonly #meta = new Map<string, number>();

  /** `meta` has all metadata records of the store. */
  constructor(sum: number, meta: readonly Change[] = []) {
    this.#sum = sum;
    this.onWritten(meta, sum);
  }

  /**
   * Remembers the result of a get. If damage has falsified it, the next write of the key carries the error into the
   * digest, so that overwriting the record does not hide it.
   */
  onRead(keys: readonly Buffer[], records: readonly (Buffer | undefined)[]): void {
    for (const [at, key] of keys.entries()) this.#recent.set(key, hashRecord(key, records[at]));
  }

  /** Returns the digest after a batch. No other batch may be written until {@link onWritten} is called for this one. */
  async sumAfter(
    changes: readonly Change[],
    get: (keys: readonly Buffer[]) => Promise<readonly (Buffer | undefined)[]>,
  ): Promise<number> {
    // A batch may change a key more than once.
    const seen = new Set<string>();
    const unknown: Buffer[] = [];
    let sum = this.#sum;
    for (const [key, record] of changes.toReversed()) {
      if (!isDigested(key)) continue;
      const name = key.toString("latin1");
      if (seen.has(name)) continue;
      seen.add(name);
      const previous = key[0] === kinds.meta ? (this.#meta.get(name) ?? 0) : this.#recent.get(key);
      if (previous === undefined) unknown.push(key);
      sum = addHash(sum, hashRecord(key, record) - (previous ?? 0));
    }
    const records = unknown.length === 0 ? [] : await get(unknown);
    for (const [at, key] of unknown.entries()) sum = addHash(sum, -hashRecord(key, records[at]));
    return sum;
  }

  onWritten(changes: readonly Change[], sum: number): void {
    this.#sum = sum;
    for (const [key, record] of changes) {
      if (key[0] === kinds.register) this.#recent.set(key, hashRecord(key, record));
      if (key[0] !== kinds.meta) continue;
      if (record === undefined) this.#meta.delete(key.toString("latin1"));
      else this.#meta.set(key.toString("latin1"), hashRecord(key, record));
    }
  }
}
