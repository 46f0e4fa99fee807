import type { Clock } from "@quorate/replica";

/** How long a request of a declared length may stall. A stall usually means that the length is wrong. */
export const stallMsMax = 30_000;
/** How long a request may stall if the delay can have a harmless cause. */
export const longStallMsMax: number = 5 * 60_000;

/** Detects that a request has stopped arriving. It runs from its creation until it fires or is stopped. */
export class StallTimer {
  readonly #clock: Clock;
  readonly #limitMs: number;
  readonly #onStall: () => void;
  #progressAt: number;
  #cancel: () => void;

  constructor(clock: Clock, limitMs: number, onStall: () => void) {
    this.#clock = clock;
    this.#limitMs = limitMs;
    this.#onStall = onStall;
    this.#progressAt = clock.now();
    this.#cancel = clock.after(limitMs, () => this.#check());
  }

  /** Records progress, and ends a suspension. */
  refresh(): void {
    this.#progressAt = this.#clock.now();
  }

  /** Stops counting until the next {@link refresh}, for a time in which the node itself does not read. */
  suspend(): void {
    this.#progressAt = Number.POSITIVE_INFINITY;
  }

  stop(): void {
    this.#cancel();
  }

  #check(): void {
    const leftMs = this.#progressAt + this.#limitMs - this.#clock.now();
    if (leftMs <= 0) this.#onStall();
    else this.#cancel = this.#clock.after(Math.min(leftMs, this.#limitMs), () => this.#check());
  }
}
