import type { DeadlineTimer } from "@quorate/services/base/deadline-timer";

/** A first-in, first-out semaphore whose waits have deadlines. */
export class Semaphore {
  readonly #deadlines: DeadlineTimer;
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(deadlines: DeadlineTimer, atOnce: number) {
    this.#deadlines = deadlines;
    this.#free = atOnce;
  }

  /**
   * Returns undefined if a slot is free. Otherwise resolves with whether one was acquired before the deadline, a time on the
   * node's clock. An acquired slot must be released.
   */
  acquire(deadline: number): Promise<boolean> | undefined {
    if (this.#free > 0) {
      this.#free--;
      return undefined;
    }
    return new Promise((resolve) => {
      const come = (): void => {
        forget();
        resolve(true);
      };
      const forget = this.#deadlines.until(deadline, () => {
        this.#waiting.delete(come);
        resolve(false);
      });
      this.#waiting.add(come);
    });
  }

  release(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#free++;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
