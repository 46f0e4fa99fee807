import type { LogSizes } from "./api.ts";
import { timers } from "./timing.ts";

/** The rate of a slow link, 4 Mbit/s. */
const slowBytesPerMs = 512;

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

  async track<Result>(bytes: number, transfer: Promise<Result>): Promise<Result> {
    if (!this.areLarge) this.#progressAt = timers.now();
    this.bytes += bytes;
    try {
      const result = await transfer;
      this.#progressAt = timers.now();
      return result;
    } finally {
      this.bytes -= bytes;
    }
  }
}
