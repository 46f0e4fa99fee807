import type { Peer } from "./format.ts";
import { timers } from "./timing.ts";

/** A writer whose reads take at most this long is near enough to a majority. */
const nearMs = 10;
/** How many times longer than a gateway's own read the writer's must take. It exceeds 1, so they cannot alternate. */
const distantFactor = 2;
/** The fastest read counts for one to two periods. They are long, so that a burst of load does not look like distance. */
export const distancePeriodMs = 15_000;
const probeIntervalMs = 5_000;

/** The round-trip time from this gateway to a majority of the voters: the duration of its fastest recent read. */
export class MajorityDistance {
  /** It starts at 0, because the first reads of a process are slow. */
  #previousMs = 0;
  #currentMs = Number.POSITIVE_INFINITY;
  #periodEndsAt = timers.now() + distancePeriodMs;

  get ms(): number {
    return Math.round(Math.min(this.#previousMs, this.#currentMs));
  }

  async measure<Result>(read: Promise<Result>): Promise<Result> {
    const startedAt = timers.now();
    const result = await read;
    const now = timers.now();
    if (now >= this.#periodEndsAt) {
      [this.#previousMs, this.#currentMs] = [this.#currentMs, Number.POSITIVE_INFINITY];
      this.#periodEndsAt = now + distancePeriodMs;
    }
    this.#currentMs = Math.min(this.#currentMs, now - startedAt);
    return result;
  }
}

/** Finds out whether the writer is much farther from a majority than this gateway, which should then replace it. */
export class WriterDistance {
  readonly #read: () => Promise<unknown>;
  #distantId: string | undefined;
  #probeAt = Number.NEGATIVE_INFINITY;

  /** `read` makes one quorum read. */
  constructor(read: () => Promise<unknown>) {
    this.#read = read;
  }

  isDistant({ id }: Peer): boolean {
    return id === this.#distantId;
  }

  /** Compares the distance that a writer has reported with a new read, because an old one may predate a resize. */
  async compare({ id }: Peer, reportedMs: number): Promise<void> {
    if (id !== this.#distantId || reportedMs <= nearMs) this.#distantId = undefined;
    const startedAt = timers.now();
    if (reportedMs <= nearMs || startedAt < this.#probeAt) return;
    this.#probeAt = startedAt + probeIntervalMs;
    await this.#read();
    this.#distantId = reportedMs > distantFactor * (timers.now() - startedAt) ? id : undefined;
  }
}
