import { Timer } from "@quorate/primitives";
import type { Clock } from "../api/ports.ts";

/** The maximum number of batches whose payloads are being read. Their size is unknown until then. */
const loadsMax = 16;
/** A load may wait for a quorum or a transaction, so it delays other watchers for at most this long. */
const loadMsMax = 250;

/**
 * Limits the events that all watchers take in one event loop iteration. One write or scan can wake thousands of them,
 * whose batches would otherwise be in memory at once.
 */
export class DeliveryPacer {
  readonly #clock: Clock;
  readonly #bytesMax: number;
  readonly #waiting = new Set<() => void>();
  readonly #loads = new Set<Promise<unknown>>();
  readonly #loadTimer: Timer;
  #bytes = 0;
  #isScheduled = false;

  constructor(clock: Clock, bytesMax: number) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
    this.#loadTimer = new Timer(clock, () => {
      this.#loads.clear();
      this.#scheduleTurns();
    });
  }

  /** Returns undefined if a watcher may take a batch now. Otherwise it must wait for the promise and ask again. */
  waitForTurn(): Promise<void> | undefined {
    if (!this.#isFull) return undefined;
    const turn = new Promise<void>((resolve) => this.#waiting.add(resolve));
    this.#scheduleTurns();
    return turn;
  }

  charge(bytes: number): void {
    this.#bytes += bytes;
  }

  /** Counts a batch whose payloads are being read. */
  trackLoad<Result>(load: Promise<Result>): Promise<Result> {
    this.#loads.add(load);
    return load.finally(() => {
      this.#loads.delete(load);
      this.#scheduleTurns();
    });
  }

  get #isFull(): boolean {
    return this.#bytes > this.#bytesMax || this.#loads.size >= loadsMax;
  }

  #scheduleTurns(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    if (this.#loads.size >= loadsMax) return this.#loadTimer.start(loadMsMax);
    this.#loadTimer.cancel();
    this.#isScheduled = true;
    this.#clock.defer(() => void this.#grantTurns());
  }

  async #grantTurns(): Promise<void> {
    this.#bytes = 0;
    for (const grant of this.#waiting) {
      if (this.#isFull) break;
      this.#waiting.delete(grant);
      grant();
      // The watcher takes its batch before the next one is considered.
      await Promise.resolve();
    }
    this.#isScheduled = false;
    this.#scheduleTurns();
  }
}
