/** Evicting a smaller holder, such as a request that waits for the log, would fail it and free almost nothing. */
const countedBytesMin = 1_024;
const stalledMs = 5_000;

/** A call or a tunnel. */
export interface BufferHolder {
  /** Closes it, and discards its buffers. */
  readonly evict: () => void;
}

/** Limits the total size of unanswered requests and unsent responses. */
export class BufferBudget {
  readonly #bytesMax: number;
  /** Starts with the holder that has gone longest without progress. */
  readonly #holders = new Map<BufferHolder, { readonly bytes: number; readonly progressAt: number }>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Whether holders that have not stalled use half of the budget, so that more responses could soon evict them. */
  get isCongested(): boolean {
    const stalledBefore = performance.now() - stalledMs;
    let activeBytes = this.#bytes;
    for (const { bytes, progressAt } of this.#holders.values()) {
      if (activeBytes <= this.#bytesMax / 2) break;
      if (progressAt > stalledBefore) return true;
      activeBytes -= bytes;
    }
    return false;
  }

  /**
   * Counts a large request if there is room, and evicts only stalled holders for it. Otherwise concurrent requests would
   * evict each other. A quarter of the budget remains for small requests and for responses.
   */
  admit(holder: BufferHolder, bytes: number): boolean {
    const stalledBefore = performance.now() - stalledMs;
    // The cap lets a request that is larger than the limit run, but not two of them.
    const countedBytes = Math.min(bytes, this.#bytesMax / 2);
    this.release(holder);
    for (const [other, { progressAt }] of this.#holders) {
      if (this.#bytes + countedBytes <= (3 * this.#bytesMax) / 4) break;
      if (progressAt > stalledBefore) return false;
      this.release(other);
      other.evict();
    }
    this.#add(holder, countedBytes);
    return true;
  }

  /** Over the limit, it evicts the most stalled holders. Rejecting new ones instead would let one client block all. */
  update(holder: BufferHolder, heldBytes: number): void {
    this.release(holder);
    if (heldBytes < countedBytesMin) return;
    // The cap lets a response that is larger than the limit complete.
    this.#add(holder, Math.min(heldBytes, this.#bytesMax / 4));
    while (this.#bytes > this.#bytesMax) {
      const stalled = this.#holders.keys().next().value as BufferHolder;
      this.release(stalled);
      stalled.evict();
    }
  }

  release(holder: BufferHolder): void {
    this.#bytes -= this.#holders.get(holder)?.bytes ?? 0;
    this.#holders.delete(holder);
  }

  #add(holder: BufferHolder, bytes: number): void {
    this.#holders.set(holder, { bytes, progressAt: performance.now() });
    this.#bytes += bytes;
  }
}
