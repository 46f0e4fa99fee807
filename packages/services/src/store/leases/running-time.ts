import type { Clock, Random } from "@quorate/replica";

/** A reading of a {@link RunningTime}, and the runs whose stamp in the store it may follow. */
export type SavedTime = readonly [ms: number, ...runs: string[]];

/** Returns the reading and the run in the result of {@link RunningTime.stamp}. */
export function parseStamp(stamp: string): readonly [ms: number, run: string] {
  const [ms, run = ""] = stamp.split(" ");
  return [Number(ms), run];
}

/**
 * A monotonic clock that continues across the restarts of a node, and stands still in between (R47). The due times of
 * TTLs in the index refer to it. It may lose time, but never gains any, because keys would then expire early.
 *
 * The store keeps a stamp of this clock with its latest due time. The time since that write is saved without a sync, and
 * counts only if no other run has written a due time since: that run may have resumed from an earlier reading.
 */
export class RunningTime {
  readonly #clock: Clock;
  readonly #random: Random;
  #offsetMs: number;
  #previousRun = "";
  #run: string | undefined;

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#random = random;
    this.#offsetMs = -Math.floor(clock.now());
  }

  now(): number {
    return this.#clock.now() + this.#offsetMs;
  }

  /** Continues from the stamp in the store. A store without one has no due times, so any reading suits it. */
  resume(stamp: string | undefined, [savedMs, ...savedRuns]: SavedTime = [0]): void {
    if (stamp === undefined) return;
    const [stampMs, run] = parseStamp(stamp);
    const resumedMs = Math.max(stampMs, savedRuns.includes(run) ? savedMs : 0);
    this.#offsetMs = resumedMs - Math.ceil(this.#clock.now());
    this.#previousRun = run;
  }

  /** Returns the text to store atomically with a new due time. */
  stamp(): string {
    this.#run ??= `${this.#random.uint32().toString(36)}.${this.#random.uint32().toString(36)}`;
    return `${Math.floor(this.now())} ${this.#run}`;
  }

  /** Returns the reading to save outside the store. */
  save(): SavedTime {
    return [Math.floor(this.now()), this.#previousRun, this.#run ?? ""];
  }
}
