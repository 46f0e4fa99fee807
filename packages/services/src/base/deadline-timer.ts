import type { Clock } from "@quorate/replica";

/** How often deadlines are looked at. */
const lookMs = 20;

interface Wait {
  readonly deadline: number;
  readonly late: () => void;
}

/** Ends waits at their deadlines. One timer serves them all: one for each would cost more than most waits. */
export class DeadlineTimer {
  readonly #clock: Clock;
  readonly #waits = new Set<Wait>();
  #isLooking = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `late` soon after the deadline, a time of the clock, unless the returned function was called before. */
  until(deadline: number, late: () => void): () => void {
    const wait = { deadline, late };
    this.#waits.add(wait);
    this.#lookLater();
    return () => void this.#waits.delete(wait);
  }

  /** The result; rejects with what `late` returns if there is none soon after the deadline. */
  within<Result>(deadline: number, result: Promise<Result>, late: () => Error): Promise<Result> {
    return new Promise((resolve, reject) => {
      const done = this.until(deadline, () => reject(late()));
      result.then(
        (value) => {
          done();
          resolve(value);
        },
        (error: Error) => {
          done();
          reject(error);
        },
      );
    });
  }

  #lookLater(): void {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#clock.after(lookMs, () => {
      this.#isLooking = false;
      const now = this.#clock.now();
      for (const wait of this.#waits) {
        if (wait.deadline > now) continue;
        this.#waits.delete(wait);
        wait.late();
      }
      if (this.#waits.size > 0) this.#lookLater();
    });
  }
}
