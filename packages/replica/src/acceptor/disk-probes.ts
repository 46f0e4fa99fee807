import type { Clock } from "../api/ports.ts";

type Durations = readonly [previousMs: number, lastMs: number];

/** Times the acceptor's syncs, and reports them to the health checks that wait for one (R38). */
export class DiskProbes {
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #waiters: ((durations: Durations) => void)[] = [];
  #durations: Durations = [0, 0];
  #syncedAt = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get waiting(): number {
    return this.#waiters.length;
  }

  /** Calls `requestSync` and waits for that sync, unless one has ended less than `ageMsMax` ago. */
  async wait(ageMsMax: number, requestSync: () => void): Promise<Durations> {
    if (this.#clock.now() - this.#syncedAt < ageMsMax) return this.#durations;
    return await new Promise((resolve) => {
      this.#waiters.push(resolve);
      requestSync();
    });
  }

  /** Records a sync that has just ended. */
  record(startedAt: number): void {
    this.#syncedAt = this.#clock.now();
    this.#durations = [this.#durations[1], Math.round(this.#syncedAt - startedAt)];
  }

  /** Resolves the oldest waiters. */
  release(count: number = this.waiting): void {
    for (const resolve of this.#waiters.splice(0, count)) resolve(this.#durations);
  }
}
