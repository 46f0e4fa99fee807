import type { StoreId } from "@quorate/synod";

/** The minimum and maximum number of registers per page. */
const entriesMin = 128;
const entriesMax = 1_024;

/**
 * A page is late if its latency exceeds its store's lowest by more than `toleranceMs` plus `toleranceRatio` of that
 * lowest latency, which allows for jitter on high-latency links.
 */
const toleranceMs = 10;
const toleranceRatio = 1 / 4;

/** The factors by which the page size changes after a timely response and after a late one. */
const growth = 1.25;
const shrinkage = 0.5;

/**
 * Throttles the copying of whole stores, to limit the impact on clients. Reading, merging and writing a page each block
 * the node. Page requests queue behind votes, so their latency reflects what clients currently see.
 *
 * Pages are therefore small and infrequent while stores are busy, and large when they reply promptly. Network distance
 * is part of a store's baseline latency, and does not slow the copy.
 */
export class CopyThrottle {
  readonly #pauseMaxMs: number;
  readonly #quickestMs = new Map<StoreId, number>();
  #entries = entriesMin;
  #pauseMs = 0;

  constructor(pauseMaxMs: number) {
    this.#pauseMaxMs = pauseMaxMs;
  }

  /** The number of registers to request in the next page. */
  get entriesMax(): number {
    return Math.floor(this.#entries);
  }

  /** The pause before the next page is requested. It is the time by which the last page was late, up to a limit. */
  get pauseMs(): number {
    return this.#pauseMs;
  }

  /** Records the latency of a page. */
  recordPage(store: StoreId, tookMs: number): void {
    const quickestMs = Math.min(tookMs, this.#quickestMs.get(store) ?? tookMs);
    this.#quickestMs.set(store, quickestMs);
    const lateMs = Math.max(0, tookMs - quickestMs * (1 + toleranceRatio) - toleranceMs);
    this.#pauseMs = Math.min(this.#pauseMaxMs, lateMs);
    const entries = this.#entries * (lateMs > 0 ? shrinkage : growth);
    this.#entries = Math.min(entriesMax, Math.max(entriesMin, entries));
  }
}
