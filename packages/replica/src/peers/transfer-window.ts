import { CongestionWindow } from "@quorate/primitives";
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
export type EndTransfer = (delivery?: Delivery | "overdue") => void;

/**
 * Counts and queues the bytes that a background transfer has in flight, because votes share its links (R54). A value
 * that exceeds the window travels alone.
 */
export class TransferWindow {
  readonly #clock: Pick<Clock, "now">;
  readonly #roundMs: number;
  readonly #window: CongestionWindow;
  readonly #waiting: (() => void)[] = [];
  #inFlightBytes = 0;
  #deliveredAtMs = 0;

  constructor(clock: Pick<Clock, "now">, limits: WindowLimits) {
    this.#clock = clock;
    this.#roundMs = limits.roundMs;
    // A receiver with the same limits drops the requests that exceed its queue.
    const sizeMax = Math.max(bytesMin, Math.min(bytesMax, (limits.waitingBytesMax ?? Number.POSITIVE_INFINITY) / 2));
    const delayMsMax = queueShare * limits.roundMs;
    this.#window = new CongestionWindow({ sizeMin: bytesMin, sizeMax, delayMsMax, isBackground: true });
  }

  get bytes(): number {
    return this.#isOutdated ? bytesMin : Math.floor(this.#window.size);
  }

  /** Counts a transfer that its sender has already fitted to the window. */
  begin(bytes: number): EndTransfer {
    if (this.#isOutdated) this.#window.restart();
    const startedAtMs = this.#clock.now();
    const inFlightBytes = (this.#inFlightBytes += bytes);
    return (delivery) => {
      if (delivery === "overdue") this.#window.recordTimeout(bytes, this.#inFlightBytes);
      else if (delivery !== undefined) {
        this.#deliveredAtMs = this.#clock.now();
        const actualBytes = delivery.bytes ?? bytes;
        const usedBytes = Math.max(inFlightBytes, this.#inFlightBytes) - bytes + actualBytes;
        const extraMs = Math.max(0, this.#deliveredAtMs - startedAtMs - delivery.idleMs);
        // The first transfer meets no queue, but a large one may have spent its time on a narrow link.
        if (this.#window.baselineMs === Number.POSITIVE_INFINITY)
          this.#window.record(0, 0, Math.max(0, extraMs - transferMs(actualBytes)));
        this.#window.record(actualBytes, usedBytes, extraMs);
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
    return this.#inFlightBytes < this.#window.size;
  }
}
