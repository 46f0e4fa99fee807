import { type Timers, waitForCallback } from "@quorate/primitives";

/** Looks up the globals on each call, so that a simulation can replace them. */
export const timers: Timers = {
  now: () => performance.now(),
  after(delayMs, task) {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
};

/** A condition variable. */
export class Condition {
  readonly #waiters = new Set<() => void>();

  /** Resolves at the next notification, or after the timeout. */
  wait(timeoutMs: number): Promise<void> {
    return waitForCallback<void>(timers, timeoutMs, (wake) => {
      this.#waiters.add(wake);
      return () => this.#waiters.delete(wake);
    });
  }

  notifyAll(): void {
    for (const wake of this.#waiters) wake();
  }
}

/** The moving average of an operation's duration. Failures count too, so timeouts grow until it can succeed. */
export class RoundTime {
  #averageMs = 0;

  get averageMs(): number {
    return this.#averageMs;
  }

  /** A duration that the operation rarely exceeds. */
  boundMs(minMs: number, maxMs: number): number {
    return Math.min(maxMs, Math.max(minMs, 8 * this.#averageMs));
  }

  async measure<Result>(operation: Promise<Result>): Promise<Result> {
    const startedAt = timers.now();
    try {
      return await operation;
    } finally {
      this.record(timers.now() - startedAt);
    }
  }

  record(durationMs: number): void {
    this.#averageMs += (durationMs - this.#averageMs) / 8;
  }
}
