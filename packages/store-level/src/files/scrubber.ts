import { setTimeout as sleep } from "node:timers/promises";
import { auditLiveTables } from "./live-audit.ts";

/** A pass reads 16 MiB per second. */
const bytesPerMs = (16 * 1024 ** 2) / 1000;

/** The pause after a pass, as a multiple of the time that its reads take, and the shortest pause. */
const pauseFactor = 10;
const pauseMsMin = 60_000;

/**
 * Repeatedly audits the tables of an open store (R52). LevelDB does not verify them: it may miss a key in a corrupt
 * table, and a compaction makes that loss permanent.
 */
export class Scrubber {
  readonly #path: string;
  readonly #hasSpace: () => boolean;
  readonly #stopping = new AbortController();
  #dueMs = performance.now() + pauseMsMin;
  #pass: Promise<unknown> = Promise.resolve();

  /** `hasSpace` tells whether the disk has room for tables that LevelDB has deleted. */
  constructor(path: string, hasSpace: () => boolean) {
    this.#path = path;
    this.#hasSpace = hasSpace;
  }

  /** Runs a pass if one is due. Call it periodically. Rejects with a FileDamage, or with the error of a read. */
  async runIfDue(): Promise<void> {
    const { signal } = this.#stopping;
    if (performance.now() < this.#dueMs || signal.aborted) return;
    this.#dueMs = Number.POSITIVE_INFINITY;
    let readingMs = 0;
    const pace = (bytes: number): Promise<void> => {
      readingMs += bytes / bytesPerMs;
      return sleep(bytes / bytesPerMs, undefined, { ref: false, signal });
    };
    const pass = auditLiveTables(this.#path, { hasSpace: this.#hasSpace, pace });
    this.#pass = pass.catch(() => undefined);
    try {
      const mismatch = (await pass)?.mismatch;
      if (mismatch !== undefined) throw mismatch;
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#dueMs = performance.now() + Math.max(pauseMsMin, pauseFactor * readingMs);
    }
  }

  /** Ends the current pass, and starts no other. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#pass;
  }
}
