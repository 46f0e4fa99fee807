import type { Clock } from "@quorate/replica";

interface Timer {
  readonly atMs: number;
  readonly task: () => void;
}

/** Time passes as on a fast host, so that measured delays are not zero. */
const turnMs = 0.01;
const runMsMax = 60_000;

/** A virtual clock that, unlike `ManualClock`, creates no promise for a turn of its event loop. */
export class CountingClock implements Clock {
  #nowMs = 0;
  /** No timer is due earlier. */
  #earliestMs = Number.POSITIVE_INFINITY;
  #deferred: (() => void)[] = [];
  readonly #timers = new Set<Timer>();

  now = (): number => this.#nowMs;

  wall = (): number => 1_700_000_000_000 + this.#nowMs;

  defer = (task: () => void): void => void this.#deferred.push(task);

  after = (delayMs: number, task: () => void): (() => void) => {
    const timer = { atMs: this.#nowMs + delayMs, task };
    this.#timers.add(timer);
    this.#earliestMs = Math.min(this.#earliestMs, timer.atMs);
    return () => void this.#timers.delete(timer);
  };

  /** Runs the event loop until the promise has settled and only timers remain. */
  run<Result>(promise: Promise<Result>): Promise<Result> {
    const endMs = this.#nowMs + runMsMax;
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    promise.then(settle, settle);
    return new Promise((resolve, reject) => {
      const turn = (): void => {
        if (isSettled && this.#deferred.length === 0) return resolve(promise);
        if (this.#nowMs > endMs) return reject(new Error("the promise did not settle in virtual time"));
        this.#turn();
        setImmediate(turn);
      };
      setImmediate(turn);
    });
  }

  #turn(): void {
    const tasks = this.#deferred;
    this.#deferred = [];
    this.#nowMs = Math.max(this.#nowMs + turnMs, tasks.length === 0 ? this.#earliestMs : 0);
    if (this.#earliestMs <= this.#nowMs) this.#runDueTimers();
    // Node.js runs the microtasks between two immediates.
    for (const task of tasks) setImmediate(task);
  }

  #runDueTimers(): void {
    this.#earliestMs = Number.POSITIVE_INFINITY;
    for (const timer of this.#timers) {
      if (timer.atMs > this.#nowMs) this.#earliestMs = Math.min(this.#earliestMs, timer.atMs);
      else if (this.#timers.delete(timer)) timer.task();
    }
  }
}
