const burstMax = 256;
const intervalMs = 60_000;

/**
 * Allows a burst of flushes or compactions, and then one per minute. A flush adds about 600 bytes to LevelDB's manifest
 * and info log, and a compaction a few kilobytes. Only a restart truncates those files.
 */
export class FlushLimiter {
  /** When a whole burst is allowed again. */
  #refilledAtMs = 0;

  allows(nowMs: number): boolean {
    return this.#refilledAtMs + intervalMs <= nowMs + burstMax * intervalMs;
  }

  count(nowMs: number): void {
    this.#refilledAtMs = Math.max(nowMs, this.#refilledAtMs) + intervalMs;
  }
}
