import type { Clock } from "../api/ports.ts";
import { transferMs } from "./weight.ts";

/** The bounds of a window. The lower one keeps a transfer moving on a busy node. */
const bytesMin = 128 * 1024;
const bytesMax = 8 * 1024 * 1024;

/** The delay that a transfer may add to other messages, as a fraction of the round timeout. */
const queueShare = 1 / 8;

export interface WindowLimits {
  readonly roundMs: number;
  readonly waitingBytesMax?: number | undefined;
}

/** What a transfer that has arrived says about its links. */
export interface Delivery {
  /** The time that its round trips take on idle links. */
  readonly idleMs: number;
  /** Its size, if only the response has revealed it. */
  readonly bytes?: number | undefined;
}

/** Ends a transfer. One that was lost or abandoned has no delivery. */
export type EndTransfer = (delivery?: Delivery) => void;

/**
 * Limits the bytes that a background transfer has in flight (R54). Votes share its links, so the window grows while
 * nothing queues, and shrinks when something does. A value that exceeds the window travels alone.
 */
export class TransferWindow {
  readonly #clock: Pick<Clock, "now">;
  readonly #roundMs: number;
  readonly #bytesMax: number;
  readonly #waiting: (() => void)[] = [];
  #bytes = bytesMin;
  #inFlightBytes = 0;
  #deliveredAtMs = 0;
  /** The time that the receiver needs for a transfer, such as that of a sync. A smaller window would not shorten it. */
  #serviceMs: number | undefined;

  constructor(clock: Pick<Clock, "now">, limits: WindowLimits) {
    this.#clock = clock;
    this.#roundMs = limits.roundMs;
    // A receiver with the same limits drops the requests that exceed its queue.
    this.#bytesMax = Math.max(bytesMin, Math.min(bytesMax, (limits.waitingBytesMax ?? Number.POSITIVE_INFINITY) / 2));
  }

  get bytes(): number {
    return this.#isOutdated ? bytesMin : Math.floor(this.#bytes);
  }

  /** Counts a transfer that its sender has already fitted to the window. */
  begin(bytes: number): EndTransfer {
    if (this.#isOutdated) this.#bytes = bytesMin;
    const startedAtMs = this.#clock.now();
    const inFlightBytes = (this.#inFlightBytes += bytes);
    return (delivery) => {
      if (delivery !== undefined) {
        this.#deliveredAtMs = this.#clock.now();
        const actualBytes = delivery.bytes ?? bytes;
        const usedBytes = Math.max(inFlightBytes, this.#inFlightBytes) - bytes + actualBytes;
        this.#resize(actualBytes, usedBytes, Math.max(0, this.#clock.now() - startedAtMs - delivery.idleMs));
      }
      this.#inFlightBytes -= bytes;
      while (this.#hasRoom && this.#waiting.length > 0) this.#waiting.shift()?.();
    };
  }

  /** Begins a transfer when the window has room, in the order of the calls. */
  admit(bytes: number): Promise<EndTransfer> {
    if (this.#hasRoom) return Promise.resolve(this.begin(bytes));
    return new Promise((resolve) => this.#waiting.push(() => resolve(this.begin(bytes))));
  }

  /** After a pause or a timeout, the links may be narrower than when the window was measured. */
  get #isOutdated(): boolean {
    return this.#inFlightBytes === 0 && this.#clock.now() - this.#deliveredAtMs > this.#roundMs;
  }

  get #hasRoom(): boolean {
    return this.#inFlightBytes < this.#bytes;
  }

  /** In one round trip, the window doubles if nothing queues, and halves at most. */
  #resize(bytes: number, usedBytes: number, extraMs: number): void {
    // The first transfer meets no queue, but a large one may have spent its time on a narrow link.
    this.#serviceMs = Math.min(extraMs, this.#serviceMs ?? Math.max(0, extraMs - transferMs(bytes)));
    const gain = Math.max(-0.5, 1 - (extraMs - this.#serviceMs) / (queueShare * this.#roundMs));
    // A window that is mostly unused has not been tested.
    if (gain > 0 && 2 * usedBytes < this.#bytes) return;
    this.#bytes = Math.min(this.#bytesMax, Math.max(bytesMin, this.#bytes + gain * Math.min(bytes, this.#bytes)));
  }
}
