import { waitForCallback } from "@quorate/primitives";
import type { Clock } from "../api/ports.ts";

/** An auto-reset event for a single waiter, with an optional timeout. */
export class Wakeup {
  readonly #clock: Clock;
  #isPending = false;
  #resolve: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Wakes the waiter, or makes the next wait return immediately. */
  wake(): void {
    this.#isPending = true;
    this.#resolve?.();
  }

  /** Waits for `wake`, for at most `timeoutMs` if that is given. */
  async wait(timeoutMs: number = Number.POSITIVE_INFINITY): Promise<void> {
    if (!this.#isPending) await waitForCallback<void>(this.#clock, timeoutMs, (wake) => void (this.#resolve = wake));
    this.#resolve = undefined;
    this.#isPending = false;
  }
}
