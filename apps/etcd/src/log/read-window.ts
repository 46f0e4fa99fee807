import { Condition, timers } from "./timing.ts";

const readsMax = 16;
/** Half the time after which the client repeats a read. */
const slowReadMs = 600;

/** Limits concurrent large reads to what the link carries. Otherwise they would all time out together. */
export class ReadWindow {
  readonly #freed = new Condition();
  #limit = 1;
  #running = 0;

  /** Resolves with undefined if the read is no longer needed when its turn comes. */
  async run<Result>(read: () => Promise<Result>, isNeeded?: () => boolean): Promise<Result | undefined> {
    while (this.#running >= this.#limit) await this.#freed.wait(Number.POSITIVE_INFINITY);
    if (isNeeded?.() === false) return undefined;
    this.#running++;
    const startedAt = timers.now();
    try {
      return await read();
    } finally {
      const isSlow = timers.now() - startedAt > slowReadMs;
      this.#limit = isSlow ? Math.ceil(this.#limit / 2) : Math.min(readsMax, this.#limit + 1);
      this.#running--;
      this.#freed.notifyAll();
    }
  }
}
