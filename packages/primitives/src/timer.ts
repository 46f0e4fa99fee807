import type { Timers } from "./deadline.ts";

/** The longest delay of a Node.js timer. With a longer one, it fires at once. */
export const timerMsMax: number = 2 ** 31 - 1;

/**
 * A reusable one-shot timer. Many waits can share one, so that a wait that ends long before its timeout costs no timer
 * of its own.
 */
export class Timer {
  readonly #clock: Timers;
  readonly #task: (dueMs: number) => void;
  #dueMs: number = Number.POSITIVE_INFINITY;
  #cancel: (() => void) | undefined;
  #isStopped = false;

  /** `task` receives the time for which it was scheduled, and may start the timer again. */
  constructor(clock: Timers, task: (dueMs: number) => void) {
    this.#clock = clock;
    this.#task = task;
  }

  /** Fires after `delayMs`, unless the timer is already running. */
  start(delayMs: number): void {
    if (this.#cancel === undefined) this.#schedule(this.#clock.now() + delayMs, delayMs);
  }

  /** Fires at `dueMs`, unless the timer is due earlier. */
  fireBy(dueMs: number): void {
    if (this.#dueMs <= dueMs) return;
    this.#schedule(dueMs, Math.max(0, dueMs - this.#clock.now()));
  }

  cancel(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  /** Cancels the timer, and ignores all later attempts to start it. */
  stop(): void {
    this.#isStopped = true;
    this.cancel();
  }

  #schedule(dueMs: number, delayMs: number): void {
    if (this.#isStopped) return;
    this.#cancel?.();
    this.#dueMs = dueMs;
    this.#cancel = this.#clock.after(delayMs, () => {
      this.#cancel = undefined;
      this.#dueMs = Number.POSITIVE_INFINITY;
      this.#task(dueMs);
    });
  }
}
