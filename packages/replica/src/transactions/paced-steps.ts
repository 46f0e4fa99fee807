import type { ReplicaLimits } from "../api/replica.ts";

/** Steps in flight may cover this fraction of the memory for queued requests. Each makes several copies of its value. */
const queueShare = 1 / 8;

/** Runs the steps of one transaction on several keys concurrently, but only a few of those that rewrite large values. */
export class PacedSteps {
  readonly #bytesMax: number;
  #running: Promise<unknown>[] = [];
  #bytes = 0;

  constructor({ waitingBytesMax = Infinity }: Pick<ReplicaLimits, "waitingBytesMax">, factor = 1) {
    this.#bytesMax = factor * waitingBytesMax * queueShare;
  }

  /** Whether the caller must {@link drain} the steps before it adds another. */
  get isFull(): boolean {
    return this.#bytes >= this.#bytesMax;
  }

  /** Tracks a step on a value of this size. */
  add(bytes: number, step: Promise<unknown>): void {
    this.#bytes += bytes;
    this.#running.push(step);
  }

  /** Waits for the steps that were added since the last call. */
  drain(): Promise<unknown> {
    const running = this.#running;
    this.#running = [];
    this.#bytes = 0;
    return Promise.all(running);
  }
}
