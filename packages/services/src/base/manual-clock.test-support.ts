import type { Clock } from "@quorate/replica";

/** A clock that advances only when the test advances it. */
export class ManualClock implements Clock {
  #now = 0;
  readonly #timers = new Set<{ readonly atMs: number; readonly task: () => void }>();

  now = (): number => this.#now;

  after = (delayMs: number, task: () => void): (() => void) => {
    const timer = { atMs: this.#now + delayMs, task };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  };

  defer = (task: () => void): void => queueMicrotask(task);

  async advance(ms: number): Promise<void> {
    for (const until = this.#now + ms; ; ) {
      const [next] = [...this.#timers].toSorted((a, b) => a.atMs - b.atMs);
      this.#now = Math.max(this.#now, Math.min(until, next?.atMs ?? until));
      if (next === undefined || next.atMs > until) return;
      this.#timers.delete(next);
      next.task();
      // Lets the promises that the task started settle.
      for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    }
  }
}
