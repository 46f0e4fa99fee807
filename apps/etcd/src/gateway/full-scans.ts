import { timers } from "../log/timing.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";

const scansMax = 8;
const stalledMs = 60_000;
const unavailable = 14;

/** Limits snapshots and hashes. Each holds a list of all keys, whose values a compaction cannot free meanwhile. */
export class FullScans {
  readonly #running = new Set<object>();

  /** Yields the parts of a scan that has not started. It discards one whose consumer has stalled. */
  *run<Part>(parts: Generator<Part>): Generator<Part> {
    if (this.#running.size >= scansMax) throw etcdError("tooManyRequests");
    this.#running.add(parts);
    const end = (): void => {
      this.#running.delete(parts);
      parts.return(undefined);
    };
    let cancelTimer: (() => void) | undefined;
    try {
      for (const part of parts) {
        cancelTimer = timers.after(stalledMs, end);
        yield part;
        cancelTimer();
        if (!this.#running.has(parts))
          throw new EtcdError(unavailable, `the client read nothing for ${stalledMs / 1_000}s`);
      }
    } finally {
      cancelTimer?.();
      end();
    }
  }
}
