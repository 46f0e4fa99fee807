import type { DeadlineTimer } from "@quorate/services/base/deadline-timer";

/** Lets so many in at a time, in their order. */
export class Turns {
  readonly #deadlines: DeadlineTimer;
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(deadlines: DeadlineTimer, atOnce: number) {
    this.#deadlines = deadlines;
    this.#free = atOnce;
  }

  /**
   * Undefined if it is one's turn at once; otherwise resolves with whether it came before the deadline, a time of the
   * clock. Whoever had a turn ends it.
   */
  take(deadline: number): Promise<boolean> | undefined {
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

  end(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#free++;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
