import { Condition, timers } from "./timing.ts";

/** The maximum number of parts that are read or written at once. */
const chunksMax = 16;
/** Half the time after which the client repeats a read. */
const slowMs = 600;

/** Limits concurrent reads or writes of chunks to what the link carries. Otherwise they would all time out together. */
export class ChunkWindow {
  readonly #freed = new Condition();
  #limit = 1;
  #running = 0;

  /** Resolves with undefined if the transfer is no longer needed when its turn comes. */
  async run<Result>(transfer: () => Promise<Result>, isNeeded?: () => boolean): Promise<Result | undefined> {
    while (this.#running >= this.#limit) await this.#freed.wait(Number.POSITIVE_INFINITY);
    if (isNeeded?.() === false) return undefined;
    this.#running++;
    const startedAt = timers.now();
    try {
      return await transfer();
    } finally {
      const isSlow = timers.now() - startedAt > slowMs;
      this.#limit = isSlow ? Math.ceil(this.#limit / 2) : Math.min(chunksMax, this.#limit + 1);
      this.#running--;
      this.#freed.notifyAll();
    }
  }
}
