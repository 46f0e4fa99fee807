import type { Clock } from "@quorate/replica";

/** The bounds of the reply timeout. */
const leastMs = 250;
const mostMs = 1_500;
/** The timeout is this many times the peer's recent latency. */
const factor = 3;
/** The factor by which the peak latency decays with each reply. */
const memory = 0.9;
/** The timeout grows by one millisecond per this many bytes of the largest recent frame. */
const bytesPerMs = 1024;

/** Detects that requests on a stream have gone unanswered for longer than the peer usually takes. */
export class StallDetector {
  readonly #clock: Clock;
  readonly #onSilent: () => void;
  #askedAtMs: number | undefined;
  #typicalMs = 0;
  #largest = 0;
  #dueMs = 0;
  #cancel: (() => void) | undefined;

  /** `onStall` is called once per stall. */
  constructor(clock: Clock, onSilent: () => void) {
    this.#clock = clock;
    this.#onSilent = onSilent;
  }

  /** Records that a frame that expects a reply was sent. */
  asked(bytes: number): void {
    if (bytes > this.#largest) this.#largest = bytes;
    if (this.#askedAtMs !== undefined) return;
    this.#askedAtMs = this.#clock.now();
    if (this.#cancel === undefined) this.#look(this.#timeoutMs);
  }

  /** Records that the peer sent something, or is alive but busy. A slow response lengthens the next timeout. */
  heard(): void {
    if (this.#askedAtMs === undefined) return;
    this.#typicalMs = Math.max(this.#clock.now() - this.#askedAtMs, memory * this.#typicalMs);
    this.#askedAtMs = undefined;
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#askedAtMs = undefined;
  }

  get #timeoutMs(): number {
    return Math.min(mostMs, Math.max(leastMs, factor * this.#typicalMs)) + this.#largest / bytesPerMs;
  }

  #look(inMs: number): void {
    this.#dueMs = this.#clock.now() + inMs;
    this.#cancel = this.#clock.after(inMs, () => {
      this.#cancel = undefined;
      this.#judge();
    });
  }

  #judge(): void {
    if (this.#askedAtMs === undefined) {
      this.#largest = 0;
      return;
    }
    const nowMs = this.#clock.now();
    // This process was paused, so replies may be waiting unread.
    if (nowMs - this.#dueMs > leastMs / 5) this.#askedAtMs = nowMs;
    const leftMs = this.#askedAtMs + this.#timeoutMs - nowMs;
    this.#largest /= 2;
    if (leftMs > 0) this.#look(leftMs);
    else this.#onSilent();
  }
}
