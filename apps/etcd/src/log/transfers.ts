import type { LogSizes } from "./api.ts";
import { timers } from "./timing.ts";

/** The rate of a slow link, 4 Mbit/s. */
const slowBytesPerMs = 512;
/** A large transfer that takes longer than this indicates a full link, for `congestionMs`. */
const congestedTransferMs = 100;
const congestionMs = 5_000;

/** The time that a slow link needs for these bytes. */
export function transferMs(bytes: number): number {
  return bytes / slowBytesPerMs;
}

/** The size above which an entry's time on a link can matter more than the round trip. */
export function largeBytesOf({ chunkBytes }: LogSizes): number {
  return Math.min(64 * 1_024, chunkBytes);
}

/** The entries and chunks that a gateway is writing or reading. Everything else waits behind them on a slow link. */
export class Transfers {
  bytes = 0;
  readonly #sizes: LogSizes;
  #progressAt = 0;
  #congestedUntil = Number.NEGATIVE_INFINITY;

  constructor(sizes: LogSizes) {
    this.#sizes = sizes;
  }

  get areLarge(): boolean {
    return this.bytes > largeBytesOf(this.#sizes);
  }

  /** Whether large transfers explain a delay: one has completed as recently as a slow link allows. */
  get areProgressing(): boolean {
    const silenceMsMax = transferMs(Math.min(this.bytes, this.#sizes.chunkBytes));
    return this.areLarge && timers.now() - this.#progressAt <= silenceMsMax;
  }

  get areCongested(): boolean {
    return timers.now() < this.#congestedUntil;
  }

  async track<Result>(bytes: number, transfer: Promise<Result>): Promise<Result> {
    const startedAt = timers.now();
    if (!this.areLarge) this.#progressAt = startedAt;
    this.bytes += bytes;
    try {
      const result = await transfer;
      const now = (this.#progressAt = timers.now());
      if (this.areLarge && now - startedAt > congestedTransferMs) this.#congestedUntil = now + congestionMs;
      return result;
    } finally {
      this.bytes -= bytes;
    }
  }
}
