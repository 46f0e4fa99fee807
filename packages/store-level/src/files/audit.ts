import { DecodeError } from "../records/bytes.ts";
import { addHash, hashEntry, isDigested } from "../records/digest.ts";
import { type DigestRecord, decodeDigest, digestKey, kinds, sequenceInBatchRecord } from "../records/record.ts";
import { FileDamage } from "./damage.ts";
import type { Manifest, Table } from "./manifest.ts";
import { TableCursor, type TableSource } from "./table-cursor.ts";

/** The newest version of a key that LevelDB reads wrongly, or may after its next compaction. */
export interface MisplacedVersion {
  readonly key: Buffer;
  /** Where its record is. Undefined for a deletion. */
  readonly record: { readonly table: Table; readonly offset: number; readonly length: number } | undefined;
  /** Whether a get finds an older version first. Otherwise the versions are split between two tables of one level. */
  readonly isBuried: boolean;
}

export interface Audit {
  /** By key, in Latin-1. */
  readonly misplaced: ReadonlyMap<string, MisplacedVersion>;
  /** LevelDB's sequence number for the record of the last batch. */
  readonly lastSequence: number;
  /** The digest of the records. */
  readonly sum: number;
  /** Set if the records differ from those that were written. */
  readonly mismatch: FileDamage | undefined;
}

/**
 * Reads the live tables once, and verifies their checksums (R19). It merges them to find each key's newest version,
 * which must be the one that a get finds (R51), and adds these up for comparison with the stored digest (R52). The logs
 * are not needed: a flush moves whole batches to a table, so the tables are the store as of an earlier batch.
 */
export async function auditTables({ tables, lastSequence }: Manifest, source: TableSource): Promise<Audit> {
  const cursors = sortedRuns(tables).map((run, rank) => new TableCursor(rank, run, source));
  const auditor = new Auditor(lastSequence);
  try {
    const queue: TableCursor[] = [];
    for (const cursor of cursors) {
      if (!(await cursor.refill())) continue;
      queue.unshift(cursor);
      reorderFirst(queue);
    }
    while (queue[0] !== undefined) {
      if (await mergeUntilRefill(queue, auditor).refill()) reorderFirst(queue);
      else queue.shift();
    }
    return auditor.result();
  } finally {
    await Promise.allSettled(cursors.map((cursor) => cursor.close()));
  }
}

/**
 * Returns the runs that a get searches, in that order: each table of level 0 from the newest, then each other level.
 */
function sortedRuns(tables: readonly Table[]): readonly (readonly [Table, ...Table[]])[] {
  const onLevel = (level: number): Table[] => tables.filter((table) => table.level === level);
  const recent = onLevel(0).toSorted((a, b) => b.number - a.number);
  const deeper = [1, 2, 3, 4, 5, 6].map((level) => onLevel(level).toSorted(bySmallestKey));
  return [...recent.map((table) => [table]), ...deeper].filter((run): run is [Table, ...Table[]] => run.length > 0);
}

function bySmallestKey({ smallest: a }: Table, { smallest: b }: Table): number {
  const tagOf = (key: Buffer): bigint => key.readBigUInt64LE(key.length - 8);
  return a.subarray(0, -8).compare(b.subarray(0, -8)) || Number(tagOf(b) - tagOf(a));
}

/** Visits entries in order, and returns the first cursor that reaches the end of its chunk. */
function mergeUntilRefill(queue: TableCursor[], auditor: Auditor): TableCursor {
  for (;;) {
    const cursor = queue[0] as TableCursor;
    auditor.visit(cursor);
    if (!cursor.step()) return cursor;
    reorderFirst(queue);
  }
}

/** Moves the first cursor to its place among the others, which are sorted. */
function reorderFirst(queue: TableCursor[]): void {
  const first = queue[0] as TableCursor;
  let at = 1;
  for (; at < queue.length && (queue[at] as TableCursor).precedes(first); at++)
    queue[at - 1] = queue[at] as TableCursor;
  queue[at - 1] = first;
}

/** Receives all entries, by key and then from the newest version to the oldest. */
class Auditor {
  readonly #sequenceMax: number;
  readonly #misplaced = new Map<string, MisplacedVersion>();
  #lastSequence = 0;
  #sum = 0;
  #lastBatch = 0;
  #digest: (DigestRecord & { readonly file: string }) | undefined;
  /** The newest version of the current key. */
  #key = new Uint8Array(0);
  #keyLength = -1;
  #rank = 0;
  #table: Table | undefined;
  #recordOffset = 0;
  /** Negative for a deletion. */
  #recordLength = 0;

  constructor(sequenceMax: number) {
    this.#sequenceMax = sequenceMax;
  }

  visit(cursor: TableCursor): void {
    // Reads skip an entry from the future, although it would count toward the digest.
    if (cursor.sequence > this.#sequenceMax) {
      const detail = `an entry has the sequence number ${cursor.sequence}, but the last one is ${this.#sequenceMax}`;
      throw new FileDamage(cursor.table.name, detail);
    }
    if (this.#replaceKey(cursor)) this.#visitNewest(cursor);
    else if (cursor.rank <= this.#rank && cursor.table !== this.#table) this.#noteMisplaced(cursor.rank < this.#rank);
  }

  /** False if a release that keeps no digest has written the last batch. */
  get #hasDigest(): boolean {
    return this.#digest !== undefined && this.#digest.sequence >= this.#lastBatch;
  }

  result(): Audit {
    return {
      misplaced: this.#misplaced,
      lastSequence: this.#lastSequence,
      sum: this.#sum,
      mismatch: this.#findMismatch(),
    };
  }

  /** Makes the cursor's key the current one. Returns false if it is already. */
  #replaceKey({ key, keyLength }: TableCursor): boolean {
    let at = 0;
    if (keyLength > this.#key.length) this.#key = new Uint8Array(2 * keyLength);
    const current = this.#key;
    if (keyLength === this.#keyLength) {
      while (at < keyLength && current[at] === key[at]) at++;
      if (at === keyLength) return false;
    }
    for (; at < keyLength; at++) current[at] = key[at] as number;
    this.#keyLength = keyLength;
    return true;
  }

  #visitNewest(cursor: TableCursor): void {
    const { key, keyLength, chunk, recordStart, recordEnd, isDeletion } = cursor;
    this.#rank = cursor.rank;
    this.#table = cursor.table;
    this.#recordOffset = chunk.offset + recordStart;
    this.#recordLength = isDeletion ? -1 : recordEnd - recordStart;
    if (isDeletion) return;
    if (isDigested(key)) this.#sum = addHash(this.#sum, hashEntry(key, keyLength, chunk.bytes, recordStart, recordEnd));
    else this.#visitOther(cursor);
  }

  #visitOther(cursor: TableCursor): void {
    const { key, keyLength, chunk, recordStart, recordEnd, table } = cursor;
    if (key[0] === kinds.ring) {
      this.#lastSequence = Math.max(this.#lastSequence, cursor.sequence);
      this.#lastBatch = Math.max(this.#lastBatch, sequenceInBatchRecord(chunk.bytes.subarray(recordStart, recordEnd)));
    } else if (key[0] === kinds.format && digestKey.equals(key.subarray(0, keyLength))) {
      this.#digest = { ...decodeDigestIn(table.name, chunk.bytes.subarray(recordStart, recordEnd)), file: table.name };
    }
  }

  #noteMisplaced(isBuried: boolean): void {
    const key = Buffer.from(this.#key.subarray(0, this.#keyLength));
    const name = key.toString("latin1");
    const [table, offset, length] = [this.#table as Table, this.#recordOffset, this.#recordLength];
    const record = length < 0 ? undefined : { table, offset, length };
    if (this.#misplaced.get(name)?.isBuried !== true) this.#misplaced.set(name, { key, record, isBuried });
  }

  #findMismatch(): FileDamage | undefined {
    if (this.#digest === undefined || !this.#hasDigest || this.#digest.sum === this.#sum) return undefined;
    const { file, sequence } = this.#digest;
    return new FileDamage(
      file,
      `the records do not match the digest of write batch ${sequence}, so one was lost or changed`,
    );
  }
}

function decodeDigestIn(file: string, record: Buffer): DigestRecord {
  try {
    return decodeDigest(record);
  } catch (error) {
    throw error instanceof DecodeError ? new FileDamage(file, `cannot decode the digest: ${error.message}`) : error;
  }
}
