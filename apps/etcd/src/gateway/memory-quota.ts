import { defaultQuotaBytes } from "../store/commands.ts";

/** How much data the memory of a process can hold, in the units of the quota. */
export interface DataMemory {
  /** What fits even if all other budgets are exhausted. */
  readonly capacityBytes: number;
  /** Measures how much more fits now. */
  readonly spareBytes: () => number;
}

const sampleIntervalMs = 50;
/** Room is granted in steps of this part of the capacity, so that the alarm does not follow each garbage collection. */
const stepRatio = 1 / 8;

/**
 * The default quota: 2 GiB, unless the process would run out of memory first. Each command carries the quota of the
 * gateway that received it, so all replicas reach the same result.
 */
export class MemoryQuota {
  readonly #memory: DataMemory;
  /** Deleted data is freed late, but must make room at once, so the quota never falls below a size that has fitted. */
  #bytesMin: number;
  #sample = { at: Number.NEGATIVE_INFINITY, bytes: 0 };

  constructor(memory: DataMemory) {
    this.#memory = memory;
    this.#bytesMin = memory.capacityBytes;
  }

  /** The quota for a namespace of this size. */
  bytesFor(sizeBytes: number): number {
    this.#bytesMin = Math.max(this.#bytesMin, sizeBytes);
    if (this.#bytesMin >= defaultQuotaBytes) return defaultQuotaBytes;
    const at = performance.now();
    if (at - this.#sample.at >= sampleIntervalMs) this.#sample = { at, bytes: this.#measure(sizeBytes) };
    return Math.min(defaultQuotaBytes, Math.max(this.#bytesMin, this.#sample.bytes));
  }

  #measure(sizeBytes: number): number {
    const [spareBytes, stepBytes] = [this.#memory.spareBytes(), Math.floor(this.#memory.capacityBytes * stepRatio)];
    if (spareBytes < stepBytes) return sizeBytes;
    this.#bytesMin = Math.max(this.#bytesMin, sizeBytes + stepBytes);
    return sizeBytes + spareBytes;
  }
}
