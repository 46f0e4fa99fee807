import { sleep } from "@quorate/primitives";
import type { Clock } from "../api/ports.ts";

/** The virtual time after which {@link ManualClock.run} gives up. */
const runMsMax = 600_000;

/** A virtual clock that advances only when the test calls it, so that tasks run in the same order every time. */
export class ManualClock implements Clock {
  #nowMs = 0;
  #stalledMs = 0;
  readonly #deferred: (() => void)[] = [];
  /** Sorted by due time. Timers with the same due time keep their insertion order. */
  readonly #timers: { readonly atMs: number; readonly task: () => void }[] = [];

  now = (): number => this.#nowMs;

  defer = (task: () => void): void => void this.#deferred.push(task);

  after = (delayMs: number, task: () => void): (() => void) => {
    const timer = { atMs: this.#nowMs + delayMs, task };
    this.#timers.splice(this.#timers.findLastIndex(({ atMs }) => atMs <= timer.atMs) + 1, 0, timer);
    return () => {
      const index = this.#timers.indexOf(timer);
      if (index >= 0) this.#timers.splice(index, 1);
    };
  };

  sleep(ms: number): Promise<void> {
    return sleep(this, ms);
  }

  /** Delays the next due timer by `ms`, to simulate a stalled process. */
  stall(ms: number): void {
    this.#stalledMs = ms;
  }

  /** Runs deferred tasks and their continuations until only timers remain. */
  async settle(): Promise<void> {
    do {
      for (const task of this.#deferred.splice(0)) task();
      // All pending promise callbacks run before an immediate.
      await new Promise((resolve) => setImmediate(resolve));
    } while (this.#deferred.length > 0);
  }

  /** Advances the time, and runs the timers that become due, in order. */
  async advance(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    await this.settle();
    while (this.#runNextTimer(endMs)) await this.settle();
    this.#nowMs = Math.max(this.#nowMs, endMs);
  }

  /** Advances the time until the promise settles. */
  async run<Result>(promise: Promise<Result>): Promise<Result> {
    const endMs = this.#nowMs + runMsMax;
    const state = { isSettled: false };
    void Promise.allSettled([promise]).then(() => (state.isSettled = true));
    do {
      await this.settle();
      if (state.isSettled) return await promise;
    } while (this.#runNextTimer(endMs));
    throw new Error("the promise did not settle in virtual time");
  }

  /** Returns false if no timer is due by `endMs`. */
  #runNextTimer(endMs: number): boolean {
    const [timer] = this.#timers;
    if (timer === undefined || timer.atMs > endMs) return false;
    this.#timers.shift();
    this.#nowMs = Math.max(this.#nowMs, timer.atMs) + this.#stalledMs;
    this.#stalledMs = 0;
    timer.task();
    return true;
  }
}

export const createManualClock = (): ManualClock => new ManualClock();
