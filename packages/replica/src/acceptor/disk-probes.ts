import type { Clock } from "../api/ports.ts";

type Durations = readonly [previousMs: number, lastMs: number];

/** The weight of a new sample in the average duration of a sync. */
const weight = 0.2;

/** Times the acceptor's syncs, and reports them to the health checks that wait for one (R38). */
export class DiskProbes {
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #waiters: ((durations: Durations) => void)[] = [];
  #durations: Durations = [0, 0];
  #syncedAt = Number.NEGATIVE_INFINITY;
  #averageMs = 0;
  #runningSince: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get waiting(): number {
    return this.#waiters.length;
  }

  /** The moving average of the syncs. A running one counts as soon as it is slower, because it may never end. */
  get syncMs(): number {
    return Math.max(this.#averageMs, this.#runningSince === undefined ? 0 : this.#clock.now() - this.#runningSince);
  }

  /** Calls `requestSync` and waits for that sync, unless one has ended less than `ageMsMax` ago. */
  async wait(ageMsMax: number, requestSync: () => void): Promise<Durations> {
    if (this.#clock.now() - this.#syncedAt < ageMsMax) return this.#durations;
    return await new Promise((resolve) => {
      this.#waiters.push(resolve);
      requestSync();
    });
  }

  /** Records that a batch is being synced. */
  begin(startedAt: number): void {
    this.#runningSince = startedAt;
  }

  /** Records a sync that has just ended. */
  record(startedAt: number): void {
    this.#syncedAt = this.#clock.now();
    this.#runningSince = undefined;
    this.#averageMs += weight * (this.#syncedAt - startedAt - this.#averageMs);
    this.#durations = [this.#durations[1], Math.round(this.#syncedAt - startedAt)];
  }

  /** Resolves the oldest waiters. */
  release(count: number = this.waiting): void {
    for (const resolve of this.#waiters.splice(0, count)) resolve(this.#durations);
  }
}
