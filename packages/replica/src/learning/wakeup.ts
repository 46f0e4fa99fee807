import type { Clock } from "../api/ports.ts";

/** Wakes one that waits for something to happen, or for a time. */
export class Alarm {
  readonly #clock: Clock;
  #isRung = false;
  #wake: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Wakes whoever waits, or the next one at once. */
  ring(): void {
    this.#isRung = true;
    this.#wake?.();
  }

  /** Waits until it is rung; no longer than `patienceMs`, if that is given. */
  async wait(patienceMs?: number): Promise<void> {
    if (!this.#isRung) {
      await new Promise<void>((resolve) => {
        const cancel = patienceMs === undefined ? undefined : this.#clock.after(patienceMs, resolve);
        this.#wake = () => {
          cancel?.();
          resolve();
        };
      });
    }
    this.#wake = undefined;
    this.#isRung = false;
  }
}
