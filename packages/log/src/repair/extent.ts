import type { Batch } from "./format.ts";

/** How many batches apart two attempts of one append are recognized. */
const recentMax = 10_000;

/** Finds the consecutive batches of a rescued log that can be kept: those from `begin` up to, but excluding, `end`. Pure. */
export class LogExtent {
  begin: number;
  end: number;
  /** The batch from which a machine replays. Undefined for a plain log, which may begin anywhere. */
  readonly #replayFrom: number | undefined;
  readonly #recent = new Map<string, number>();
  #lastId: string | undefined;
  #isClosed = false;

  constructor(begin: number, replayFrom: number | undefined) {
    // The trim that moved `begin` may have relied on a snapshot that is lost.
    this.begin = this.end = Math.min(begin, replayFrom ?? begin);
    this.#replayFrom = replayFrom;
  }

  /** Takes the surviving batches in order. */
  add(batch: Batch): void {
    const { number, id, events } = batch;
    if (this.#isClosed || number < this.end) return;
    const lost = number > this.end ? this.end : this.#findUnchosen(batch);
    if (lost !== undefined) {
      // Batches that are missing at the start of a plain log, or that a snapshot covers, count as trimmed.
      const isTrimmed = this.#replayFrom === undefined ? this.#lastId === undefined : number <= this.#replayFrom;
      if (!isTrimmed) return this.close(lost);
      this.begin = number;
    }
    [this.end, this.#lastId] = [number + 1, id];
    if (events.length > 0) this.#recent.set(id, number);
    if (this.#recent.size > recentMax) this.#recent.delete(this.#recent.keys().next().value as string);
  }

  /** Must be called after the last batch. */
  close(end: number = this.end): void {
    [this.end, this.#isClosed] = [end, true];
    if (this.#replayFrom !== undefined && end < this.#replayFrom) this.begin = this.end = this.#replayFrom;
  }

  /** A store may hold a batch that lost the race for its number. Returns the earlier batch that this one exposes as such. */
  #findUnchosen({ id, after, number }: Batch): number | undefined {
    if (after !== undefined && this.#lastId !== undefined && after !== this.#lastId) return number - 1;
    return this.#recent.get(id);
  }
}
