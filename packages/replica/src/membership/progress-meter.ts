import type { Progress } from "@quorate/membership";

/** The rate is the average over about this long, which spans many pages even on a slow link. */
const windowMs = 10_000;
/** The least time between two samples, and the least over which a rate is reported. */
const sampleMs = 500;
/**
 * The remaining time is reported only up to this multiple of the time observed. The first keys say little about the
 * rest: the copy starts slowly, and they may hold most of the bytes, whose total is unknown.
 */
const horizonFactor = 10;

interface Sample extends Pick<Progress, "epoch" | "keysDone" | "bytesDone"> {
  readonly atMs: number;
}

/** Adds the rate and the remaining time to the progress of a catch-up. Each node measures them on its own clock. */
export class ProgressMeter {
  #samples: Sample[] = [];
  #startMs = 0;

  /** Records the progress at this time, and returns it with the estimates that are possible so far. */
  measure(progress: Progress, nowMs: number): Progress {
    const { phase, epoch, keysDone, keysTotal, bytesDone } = progress;
    if (phase !== "CATCH_UP") return progress;
    const last = this.#samples.at(-1);
    // A member that takes over a change counts from zero again.
    const isContinued = last?.epoch === epoch && last.keysDone <= keysDone && last.bytesDone <= bytesDone;
    if (!isContinued) [this.#samples, this.#startMs] = [[], nowMs];
    if (!isContinued || nowMs - last.atMs >= sampleMs) this.#samples.push({ epoch, keysDone, bytesDone, atMs: nowMs });
    while (nowMs - (this.#samples[1]?.atMs ?? nowMs) >= windowMs) this.#samples.shift();
    const [first] = this.#samples;
    if (first === undefined || nowMs - first.atMs < sampleMs) return progress;
    const [elapsedMs, keys] = [nowMs - first.atMs, keysDone - first.keysDone];
    const remainingMs = Math.round((Math.max(0, keysTotal - keysDone) * elapsedMs) / keys);
    return {
      ...progress,
      bytesPerSecond: Math.round((1_000 * (bytesDone - first.bytesDone)) / elapsedMs),
      ...(keys > 0 && remainingMs <= horizonFactor * (nowMs - this.#startMs) && { remainingMs }),
    };
  }
}
