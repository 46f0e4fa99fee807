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

/** Returns an unsigned hash of a key alone. */
export function hashKey(key: Uint8Array): number {
  return hashEntry(key, key.length, key, 0, 0) >>> 0;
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

type GetRecords = (keys: readonly Buffer[]) => Promise<readonly (Buffer | undefined)[]>;

/**
 * Keeps the digest up to date. That requires the hash of each record that a batch replaces. An acceptor has read or
 * written most registers shortly before it changes them, so their hashes are remembered, and few need another read.
 */
export class RunningDigest {
  #sum: number;
  readonly #recent = new RecentHashes();
  /** The hashes of all metadata records. They are few, and each transaction writes a new one without reading it. */
  readonly #meta = new Map<string, number>();
  /** The batch that is being written. Its keys are collected only if a get overlaps it. */
  #writing: { readonly changes: readonly Change[]; keys?: ReadonlySet<string> } | undefined;

  /** `meta` has all metadata records of the store. */
  constructor(sum: number, meta: readonly Change[] = []) {
    this.#sum = sum;
    for (const change of meta) this.#exchangeMeta(change);
  }

  /**
   * Remembers the result of a get. If damage has falsified it, the next write of the key carries the error into the
   * digest, so that overwriting the record does not hide it.
   */
  onRead(keys: readonly Buffer[], records: readonly (Buffer | undefined)[]): void {
    for (const [at, key] of keys.entries()) {
      // The get may have returned the record that the batch replaces.
      if (!this.#isBeingWritten(key)) this.#recent.exchange(key, hashRecord(key, records[at]));
    }
  }

  /**
   * Applies a batch, and returns the new digest. The caller must then write the batch and call {@link onWritten}, before
   * it applies another.
   */
  async apply(changes: readonly Change[], get: GetRecords): Promise<number> {
    this.#writing = { changes };
    const unknown = new Set<number>();
    let sum = this.#sum;
    changes.forEach((change, at) => {
      const [key, record] = change;
      if (!isDigested(key)) return;
      const hash = hashRecord(key, record);
      const previous = key[0] === kinds.meta ? this.#exchangeMeta(change) : this.#recent.exchange(key, hash);
      if (previous === undefined) unknown.add(at);
      sum = addHash(sum, hash - (previous ?? 0));
    });
    this.#sum = unknown.size === 0 ? sum : addHash(sum, -(await sumReplaced(changes, unknown, get)));
    return this.#sum;
  }

  onWritten(): void {
    this.#writing = undefined;
  }

  #isBeingWritten(key: Buffer): boolean {
    if (this.#writing === undefined) return false;
    this.#writing.keys ??= new Set(this.#writing.changes.map(([changed]) => changed.toString("latin1")));
    return this.#writing.keys.has(key.toString("latin1"));
  }

  /** Returns the hash of the metadata record that a change replaces. */
  #exchangeMeta([key, record]: Change): number {
    const name = key.toString("latin1");
    const previous = this.#meta.get(name) ?? 0;
    if (record === undefined) this.#meta.delete(name);
    else this.#meta.set(name, hashRecord(key, record));
    return previous;
  }
}

/** Sums the hashes of the records that the changes at some positions of a batch replace. */
async function sumReplaced(
  changes: readonly Change[],
  positions: ReadonlySet<number>,
  get: GetRecords,
): Promise<number> {
  // A batch may change a key more than once.
  const earlier = new Map<string, Buffer | undefined>();
  const unread: Buffer[] = [];
  let sum = 0;
  for (const [at, [key, record]] of changes.entries()) {
    if (key[0] !== kinds.register) continue;
    const name = key.toString("latin1");
    if (positions.has(at)) {
      if (earlier.has(name)) sum = addHash(sum, hashRecord(key, earlier.get(name)));
      else unread.push(key);
    }
    earlier.set(name, record);
  }
  const records = await get(unread);
  return unread.reduce((total, key, at) => addHash(total, hashRecord(key, records[at])), sum);
}
