import type { Clock } from "@quorate/replica";
import { ServiceError } from "./error.ts";

/** What has no more bytes is not counted: it would cost more than it holds. */
export const smallBytes: number = 16 * 1024;

const lentMs = 1_000;

interface Waiter {
  readonly bytes: number;
  readonly admit: () => void;
}

/** A bound for the bytes that requests hold in memory. What is above it waits, first come, first served. */
export class ByteBudget {
  readonly #bytesMax: number;
  readonly #waitingMax: number;
  readonly #clock: Clock;
  readonly #waiting = new Set<Waiter>();
  #bytes = 0;
  #isScheduled = false;

  constructor(clock: Clock, limits: { readonly bytesMax: number; readonly waitingMax: number }) {
    this.#clock = clock;
    this.#bytesMax = limits.bytesMax;
    this.#waitingMax = limits.waitingMax;
  }

  /**
   * Takes so many bytes, which are to be given back. Undefined if there is room at once; otherwise rejects with OVERLOADED
   * unless there is before the deadline, a time of the clock. One that is larger than the whole budget goes alone.
   */
  take(bytes: number, deadline: number): Promise<void> | undefined {
    if (this.#waiting.size === 0 && this.#fits(bytes)) {
      this.#bytes += bytes;
      return undefined;
    }
    if (this.#waiting.size >= this.#waitingMax) return Promise.reject(this.#overloaded());
    return new Promise((resolve, reject) => {
      const waiter = {
        bytes,
        admit: () => {
          cancel();
          resolve();
        },
      };
      const cancel = this.#clock.after(Math.max(0, deadline - this.#clock.now()), () => {
        this.#waiting.delete(waiter);
        reject(this.#overloaded());
        // Those behind it may ask for less.
        this.#admitLater();
      });
      this.#waiting.add(waiter);
    });
  }

  /**
   * Counts bytes that are there already, until the returned function is called. Nobody waits for long for those who do not
   * take what is theirs.
   */
  lend(bytes: number): () => void {
    this.#bytes += bytes;
    let isOut = true;
    const back = (): void => {
      cancel();
      if (isOut) this.give(bytes);
      isOut = false;
    };
    const cancel = this.#clock.after(lentMs, back);
    return back;
  }

  give(bytes: number): void {
    this.#bytes -= bytes;
    this.#admitLater();
  }

  #fits(bytes: number): boolean {
    return this.#bytes <= 0 || this.#bytes + bytes <= this.#bytesMax;
  }

  /** Not at once: what is given back by one part of the node is often added by the next. */
  #admitLater(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    this.#clock.defer(() => {
      this.#isScheduled = false;
      for (const waiter of this.#waiting) {
        if (!this.#fits(waiter.bytes)) return;
        this.#waiting.delete(waiter);
        this.#bytes += waiter.bytes;
        waiter.admit();
      }
    });
  }

  #overloaded(): ServiceError {
    const detail = "large values fill the memory that this node has for them; try again, or send fewer at a time";
    return new ServiceError("OVERLOADED", detail, { limit: String(this.#bytesMax) });
  }
}
