import type { StoreId } from "@quorate/synod";

/** The fewest registers to a page, and the most. */
const entriesMin = 128;
const entriesMax = 1_024;

/**
 * A page that takes so much longer than the quickest one of its store was late: the store has others to serve. A long way has
 * its own ups and downs, which are a share of it.
 */
const promptMs = 10;
const promptShare = 1 / 4;

/** How much longer a page gets after a prompt one, and how much shorter after a late one. */
const growth = 1.25;
const shrinkage = 0.5;

/**
 * How whoever copies whole stores goes through them, so that clients notice little of it. A page is read, merged and written
 * in one go each, for which all else at that node waits. It is answered in its turn behind the votes, so that its time tells
 * what clients wait for just now. So pages are short and rare while stores are busy, and long where they answer at once. A
 * long way to a store is part of its quickest page, and slows nothing.
 */
export class CopyThrottle {
  readonly #restMaxMs: number;
  readonly #quickestMs = new Map<StoreId, number>();
  #entries = entriesMin;
  #restMs = 0;

  constructor(restMaxMs: number) {
    this.#restMaxMs = restMaxMs;
  }

  /** How many registers to ask for at once. */
  get entriesMax(): number {
    return Math.floor(this.#entries);
  }

  /** How long to wait before the next page: as long as the last one was late. */
  get restMs(): number {
    return this.#restMs;
  }

  /** A store has answered a page. */
  answered(store: StoreId, tookMs: number): void {
    const quickestMs = Math.min(tookMs, this.#quickestMs.get(store) ?? tookMs);
    this.#quickestMs.set(store, quickestMs);
    const lateMs = Math.max(0, tookMs - quickestMs * (1 + promptShare) - promptMs);
    this.#restMs = Math.min(this.#restMaxMs, lateMs);
    const entries = this.#entries * (lateMs > 0 ? shrinkage : growth);
    this.#entries = Math.min(entriesMax, Math.max(entriesMin, entries));
  }
}
