import type { Frame } from "../api/frame.ts";
import type { Clock, FrameReceiver, PeerConnection } from "../api/ports.ts";

/** How long a frame may take before a test fails instead of hanging. */
const timeoutMs = 5_000;

export interface Arrival {
  readonly frame: Frame;
  /** The connection on which to reply. */
  readonly from: PeerConnection;
}

/** Receives frames and returns them one at a time, in order. */
export class Mailbox {
  readonly #clock: Clock;
  readonly #arrived: Arrival[] = [];
  #waiting: ((arrival: Arrival) => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly receive: FrameReceiver = (frame, from) => {
    if (this.#waiting === undefined) this.#arrived.push({ frame, from });
    else this.#waiting({ frame, from });
    this.#waiting = undefined;
  };

  /** Resolves with the next frame, or rejects on timeout. */
  next(): Promise<Arrival> {
    const arrival = this.#arrived.shift();
    if (arrival !== undefined) return Promise.resolve(arrival);
    return new Promise((resolve, reject) => {
      const cancel = this.#clock.after(timeoutMs, () => {
        reject(new Error(`no frame arrived within ${timeoutMs} ms`));
      });
      this.#waiting = (next) => {
        cancel();
        resolve(next);
      };
    });
  }
}
