import { FlushLimiter } from "../flush-limiter.ts";
import { type Change, type Database, aboveAllKeys } from "../leveldb/database.ts";
import { kinds } from "../records/record.ts";
import { type FreedRange, FreedRanges } from "./freed-ranges.ts";
import { countTables } from "./reclaim.ts";
import { RecordSizes } from "./record-sizes.ts";

export interface CompactionTarget {
  readonly database: Database;
  readonly path: string;
  /** Checked before each step that writes. */
  readonly isAllowed: () => boolean;
  /** Writes in order with the store's batches. */
  readonly write: (changes: readonly Change[]) => Promise<void>;
}

/** If no range is due, the ranges are measured again after this much more has been freed. */
const measureEveryBytes = 1024 ** 2;
/** The number of attempts to delete the tables that reads were using when a compaction ended. */
const sweepsMax = 5;
/** The pause after a run, as a multiple of its duration. It is limited in case the disk hung during the run. */
const pauseFactor = 2;
const pauseMsMax = 60_000;

/**
 * Shared by all stores. A compaction blocks a thread of the pool that votes also need, and LevelDB runs only one
 * compaction per process at a time anyway.
 */
let isAnyRunning = false;

/**
 * Compacts the key ranges in which data was deleted or has shrunk. LevelDB schedules compactions by the bytes written,
 * and a deletion writes almost none.
 */
export class Compactor {
  readonly #sizes = new RecordSizes();
  readonly #freed = new FreedRanges();
  readonly #limiter = new FlushLimiter();
  #bytesUntilMeasure = measureEveryBytes;
  #pausedUntilMs = 0;
  #sweepsLeft = 0;

  onRead(keys: readonly Buffer[], records: readonly (Buffer | undefined)[]): void {
    for (const [index, key] of keys.entries()) this.#sizes.onRead(key, records[index]?.length ?? 0);
  }

  /** Counts a batch that is next in the write queue. A compaction begins with a write, so it includes that batch. */
  onWrite(changes: readonly Change[]): void {
    for (const [key, record] of changes) {
      // Index records are small, so only their deletion frees space.
      if (record !== undefined && key[0] === kinds.index) continue;
      const bytes = this.#sizes.onWritten(key, record?.length);
      if (bytes === 0) continue;
      const text = key.toString("latin1");
      this.#freed.add({ from: text, to: text, bytes });
      this.#bytesUntilMeasure -= bytes;
    }
  }

  /** A snapshot may have been the last user of some tables. */
  onSnapshotClosed(): void {
    this.#sweepsLeft = sweepsMax;
  }

  /** Compacts at most one range. Call it periodically. */
  async run(target: CompactionTarget): Promise<void> {
    const startedAtMs = performance.now();
    const shouldMeasure = this.#bytesUntilMeasure <= 0 && this.#limiter.allows(startedAtMs);
    if (!shouldMeasure && this.#sweepsLeft === 0) return;
    if (isAnyRunning || startedAtMs < this.#pausedUntilMs || !target.isAllowed()) return;
    isAnyRunning = true;
    try {
      if (this.#sweepsLeft > 0) await this.#deleteObsoleteTables(target);
      if (shouldMeasure) await this.#compactDueRange(target);
    } finally {
      isAnyRunning = false;
      this.#pausedUntilMs = performance.now() + Math.min(pauseMsMax, pauseFactor * (performance.now() - startedAtMs));
    }
  }

  async #compactDueRange(target: CompactionTarget): Promise<void> {
    const bytesBelow = (key: Buffer): Promise<number> => target.database.bytesBelow(key);
    this.#bytesUntilMeasure = measureEveryBytes;
    const storeBytes = await bytesBelow(aboveAllKeys);
    const range = await this.#freed.takeDue(storeBytes, (key) => bytesBelow(Buffer.from(key, "latin1")));
    if (range === undefined) return;
    // Another range may be due too.
    this.#bytesUntilMeasure = 0;
    this.#limiter.count(performance.now());
    this.#sweepsLeft = sweepsMax;
    let isDone = false;
    try {
      isDone = await compact(target, range);
    } finally {
      if (!isDone) this.#freed.add(range);
    }
  }

  /** LevelDB deletes a table that a read was using only when it next writes one. */
  async #deleteObsoleteTables({ database, path, isAllowed }: CompactionTarget): Promise<void> {
    const hasLeftovers = (await countTables(path)) > database.tablesInUse;
    this.#sweepsLeft = hasLeftovers ? this.#sweepsLeft - 1 : 0;
    if (hasLeftovers && isAllowed()) await database.flush();
  }
}

/**
 * Resolves to false if it stopped early. A flush keeps every version and may place its table in the deepest level, which
 * LevelDB rewrites only where a newer table overlaps it. Deleting a key at each end of the range creates that table.
 */
async function compact({ database, isAllowed, write }: CompactionTarget, range: FreedRange): Promise<boolean> {
  const [start, end] = unusedKeysAround(range);
  if (!isAllowed()) return false;
  await database.flush();
  if (!isAllowed()) return false;
  await write([start, end].map((key) => [key, undefined]));
  if (!isAllowed()) return false;
  await database.compactRange(start, end);
  return true;
}

/** Returns keys just outside a range. They end in the byte 0xff, which neither UTF-8 nor a ring slot contains. */
export function unusedKeysAround({ from, to }: Pick<FreedRange, "from" | "to">): readonly [Buffer, Buffer] {
  const first = Buffer.from(from, "latin1");
  // At least the kind byte is not zero.
  const index = first.findLastIndex((byte) => byte > 0);
  const start = Buffer.concat([first.subarray(0, index), Buffer.of(first.readUInt8(index) - 1, 0xff)]);
  return [start, Buffer.from(`${to}\0\xff`, "latin1")];
}
