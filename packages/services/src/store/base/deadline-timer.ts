import type { Clock } from "@quorate/replica";

/** How often deadlines are checked. */
const checkMs = 20;

interface Wait {
  readonly deadline: number;
  readonly onTimeout: () => void;
}

/** Enforces deadlines with one shared timer, because a timer per request would cost more than most requests. */
export class DeadlineTimer {
  readonly #clock: Clock;
  readonly #waits = new Set<Wait>();
  #isCheckScheduled = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `onTimeout` shortly after the deadline, unless the returned function is called first. */
  until(deadline: number, onTimeout: () => void): () => void {
    const wait = { deadline, onTimeout };
    this.#waits.add(wait);
    this.#scheduleCheck();
    return () => void this.#waits.delete(wait);
  }

  /** Settles like `result`, or rejects with the error from `timeoutError` shortly after the deadline. */
  within<Result>(deadline: number, result: Promise<Result>, timeoutError: () => Error): Promise<Result> {
    return new Promise((resolve, reject) => {
      const cancel = this.until(deadline, () => reject(timeoutError()));
      result.then(
        (value) => {
          cancel();
          resolve(value);
        },
        (error: Error) => {
          cancel();
          reject(error);
        },
      );
    });
  }

  #scheduleCheck(): void {
    if (this.#isCheckScheduled) return;
    this.#isCheckScheduled = true;
    this.#clock.after(checkMs, () => {
      this.#isCheckScheduled = false;
      const now = this.#clock.now();
      for (const wait of this.#waits) {
        if (wait.deadline > now) continue;
        this.#waits.delete(wait);
        wait.onTimeout();
      }
      if (this.#waits.size > 0) this.#scheduleCheck();
    });
  }
}
