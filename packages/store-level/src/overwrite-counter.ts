import { FlushLimiter } from "./flush-limiter.ts";

/** A flush costs several syncs, so it must discard at least about a megabyte. */
const recordsMin = 8192;

/**
 * Tells when most of LevelDB's memtable consists of overwritten records. The memtable keeps every version until it is
 * full, and so do the tables that it becomes. Without an earlier flush, a few thousand busy keys would use as much memory
 * as a large store, and every insert and scan would search through their old versions.
 */
export class OverwriteCounter {
  readonly #writeBufferBytes: number;
  #records = 0;
  #bytes = 0;
  readonly #limiter = new FlushLimiter();

  constructor(writeBufferBytes: number) {
    this.#writeBufferBytes = writeBufferBytes;
  }

  /** Counts a batch, after which the store has `liveRecords`. Returns whether the memtable should be flushed. */
  add(records: number, bytes: number, liveRecords: number, nowMs: number): boolean {
    this.#records += records;
    this.#bytes += bytes;
    // Large records make LevelDB flush nearly as often by itself.
    const fillsBuffer = this.#bytes >= this.#writeBufferBytes / 2;
    if (!fillsBuffer && this.#records < Math.max(recordsMin, 2 * liveRecords)) return false;
    this.#records = 0;
    this.#bytes = 0;
    if (fillsBuffer || !this.#limiter.allows(nowMs)) return false;
    this.#limiter.count(nowMs);
    return true;
  }
}
