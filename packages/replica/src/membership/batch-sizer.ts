import type { Copies, ScanPage } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";

/**
 * The size bounds of a batch of copied registers. The lower bound keeps the copy from becoming too slow on a slow disk
 * or a busy node.
 */
const bytesMin = 64 * 1024;
const bytesMax = 1024 * 1024;

/** The number of registers in the first page, which is used to estimate the size of the values. */
const firstEntries = 4;

/** The factors by which the batch size changes after a timely acknowledgement and after a late one. */
const growth = 1.25;
const shrinkage = 0.5;

/**
 * Sizes the batches of a catch-up to what the link and the disk of their recipient sustain. With a witness, the recipient
 * is in every data quorum, so reads, writes and heartbeats all wait behind the batches that are queued for it (W9).
 */
export class BatchSizer {
  readonly #delayMaxMs: number;
  readonly #fastestMs = new Map<StoreId, number>();
  #bytes = bytesMin;
  #bytesPerEntry: number | undefined;

  /** An acknowledgement is late if it takes `delayMaxMs` longer than the fastest one from the same store. */
  constructor(delayMaxMs: number) {
    this.#delayMaxMs = delayMaxMs;
  }

  /** The number of registers to request in the next page. */
  get entriesMax(): number {
    return this.#bytesPerEntry === undefined ? firstEntries : Math.ceil(this.#bytes / this.#bytesPerEntry);
  }

  /** Estimates the size of the next registers from those of a page. */
  recordPage({ keys, values }: ScanPage): void {
    if (values === undefined || keys.length === 0) return;
    this.#bytesPerEntry = sizeOf({ keys, values }) / keys.length;
  }

  /** Records the time from sending a batch to its acknowledgement. */
  recordAcknowledgement(store: StoreId, tookMs: number, copies: Copies): void {
    const fastestMs = Math.min(tookMs, this.#fastestMs.get(store) ?? tookMs);
    this.#fastestMs.set(store, fastestMs);
    const isLate = tookMs > fastestMs + this.#delayMaxMs;
    // A returning voter receives only what it lacks, and a small batch says nothing about a larger one.
    if (!isLate && sizeOf(copies) < this.#bytes * shrinkage) return;
    const bytes = this.#bytes * (isLate ? shrinkage : growth);
    this.#bytes = Math.min(bytesMax, Math.max(bytesMin, bytes));
  }
}

function sizeOf({ keys, values }: Pick<Copies, "keys" | "values">): number {
  return [...keys, ...values].reduce((sum, { length }) => sum + length, 0);
}
