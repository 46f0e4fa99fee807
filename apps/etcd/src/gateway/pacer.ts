/** The bulk work that may run in one turn of the event loop. */
const bytesPerTurn = 2 ** 20;
// Work slows to about 12 MiB/s during congestion. If it stopped, slow clients could block all others.
const congestedIntervalMs = 10;
const congestedBytesPerTurn = 128 * 1_024;

/** Visiting a key takes about as long as copying this many bytes. */
export const keyCostBytes = 256;

/**
 * Spreads the building of responses over turns of the event loop. A burst that is answered at once would delay writes
 * and keepalives, and overflow the server's buffers before any client could read. Work beyond a turn's budget is repaid
 * by the following turns: a write needs several turns, which must not all be long ones.
 */
export class Pacer {
  readonly #isCongested: () => boolean;
  /** At most one task for each open call. */
  readonly #waiting = new Set<() => void>();
  #budgetBytes = bytesPerTurn;
  #isScheduled = false;

  constructor(isCongested: () => boolean = () => false) {
    this.#isCongested = isCongested;
  }

  get hasBudget(): boolean {
    return this.#budgetBytes > 0;
  }

  spend(bytes: number): void {
    this.#budgetBytes -= bytes;
    if (this.#isScheduled || this.#budgetBytes > bytesPerTurn / 2) return;
    this.#isScheduled = true;
    setImmediate(() => {
      if (!this.#isCongested()) this.#startTurn(bytesPerTurn);
      else setTimeout(() => this.#startTurn(congestedBytesPerTurn), congestedIntervalMs);
    });
  }

  /** Queues a task that found no budget. It must not throw. */
  defer(task: () => void): void {
    this.#waiting.add(task);
  }

  cancel(task: () => void): void {
    this.#waiting.delete(task);
  }

  #startTurn(addedBytes: number): void {
    this.#budgetBytes = Math.min(bytesPerTurn, this.#budgetBytes + addedBytes);
    for (const task of this.#waiting) {
      if (!this.hasBudget) break;
      this.#waiting.delete(task);
      task();
    }
    this.#isScheduled = false;
    this.spend(0);
  }
}
