/** A flush costs several syncs, so it must discard at least about a megabyte. */
const recordsMin = 8192;
/**
 * Each flush adds about 600 bytes to LevelDB's manifest and info log, which only a restart truncates. After a burst of
 * flushes, this rate limits them to less than a megabyte per day.
 */
const burstMax = 256;
const intervalMs = 60_000;

/**
 * Tells when most of LevelDB's memtable consists of overwritten records. The memtable keeps every version until it is
 * full, and so do the tables that it becomes. Without an earlier flush, a few thousand busy keys would use as much memory
 * as a large store, and every insert and scan would search through their old versions.
 */
export class OverwriteCounter {
  readonly #writeBufferBytes: number;
  #records = 0;
  #bytes = 0;
  /** When a whole burst of flushes is allowed again. */
  #refilledAtMs = 0;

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
    const refilledAtMs = Math.max(nowMs, this.#refilledAtMs) + intervalMs;
    if (fillsBuffer || refilledAtMs > nowMs + burstMax * intervalMs) return false;
    this.#refilledAtMs = refilledAtMs;
    return true;
  }
}
