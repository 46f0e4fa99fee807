import type { Clock } from "@quorate/replica";

/** What is asked is answered within this, unless peers were slower before. */
const leastMs = 250;
const mostMs = 1_500;
/** A peer may take so many times as long as it took of late. */
const factor = 3;
/** How much of what was slow once is remembered at the next answer. */
const memory = 0.9;
/** A frame of this many bytes is given a millisecond more. */
const bytesPerMs = 1024;

/** Notices that what was asked on a stream stays unanswered for longer than this peer takes. */
export class StallDetector {
  readonly #clock: Clock;
  readonly #onSilent: () => void;
  #askedAtMs: number | undefined;
  #typicalMs = 0;
  #largest = 0;
  #dueMs = 0;
  #cancel: (() => void) | undefined;

  /** `onSilent` is called once for a silence. */
  constructor(clock: Clock, onSilent: () => void) {
    this.#clock = clock;
    this.#onSilent = onSilent;
  }

  /** A frame of so many bytes was sent that will be answered. */
  asked(bytes: number): void {
    if (bytes > this.#largest) this.#largest = bytes;
    if (this.#askedAtMs !== undefined) return;
    this.#askedAtMs = this.#clock.now();
    if (this.#cancel === undefined) this.#look(this.#timeoutMs);
  }

  /** The peer said anything, or its connection is alive and it is busy: what is asked next gets more time. */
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
    // This process stood still itself: what was answered meanwhile is still to be read.
    if (nowMs - this.#dueMs > leastMs / 5) this.#askedAtMs = nowMs;
    const leftMs = this.#askedAtMs + this.#timeoutMs - nowMs;
    this.#largest /= 2;
    if (leftMs > 0) this.#look(leftMs);
    else this.#onSilent();
  }
}
