import type { Clock } from "@quorate/replica";

/** The bounds of the reply timeout. */
const timeoutMinMs = 250;
const timeoutMaxMs = 1_500;
/** The timeout is this many times the peer's recent latency. */
const latencyFactor = 3;
/** The factor by which the peak latency decays with each reply. */
const latencyDecay = 0.9;
/** The timeout grows by one millisecond per this many bytes of the largest recent frame. */
const bytesPerMs = 1024;

/** Detects that requests on a stream have gone unanswered for longer than the peer usually takes. */
export class StallDetector {
  readonly #clock: Clock;
  readonly #onStall: () => void;
  #sentAtMs: number | undefined;
  #typicalMs = 0;
  #largest = 0;
  #dueMs = 0;
  #cancel: (() => void) | undefined;

  /** `onStall` is called once per stall. */
  constructor(clock: Clock, onStall: () => void) {
    this.#clock = clock;
    this.#onStall = onStall;
  }

  /** Records that a frame that expects a reply was sent. */
  recordRequest(bytes: number): void {
    if (bytes > this.#largest) this.#largest = bytes;
    if (this.#sentAtMs !== undefined) return;
    this.#sentAtMs = this.#clock.now();
    if (this.#cancel === undefined) this.#scheduleCheck(this.#timeoutMs);
  }

  /** Records that the peer sent something, or is alive but busy. A slow response lengthens the next timeout. */
  recordResponse(): void {
    if (this.#sentAtMs === undefined) return;
    this.#typicalMs = Math.max(this.#clock.now() - this.#sentAtMs, latencyDecay * this.#typicalMs);
    this.#sentAtMs = undefined;
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#sentAtMs = undefined;
  }

  get #timeoutMs(): number {
    return Math.min(timeoutMaxMs, Math.max(timeoutMinMs, latencyFactor * this.#typicalMs)) + this.#largest / bytesPerMs;
  }

  #scheduleCheck(inMs: number): void {
    this.#dueMs = this.#clock.now() + inMs;
    this.#cancel = this.#clock.after(inMs, () => {
      this.#cancel = undefined;
      this.#checkForStall();
    });
  }

  #checkForStall(): void {
    if (this.#sentAtMs === undefined) {
      this.#largest = 0;
      return;
    }
    const nowMs = this.#clock.now();
    // This process was paused, so replies may be waiting unread.
    if (nowMs - this.#dueMs > timeoutMinMs / 5) this.#sentAtMs = nowMs;
    const remainingMs = this.#sentAtMs + this.#timeoutMs - nowMs;
    this.#largest /= 2;
    if (remainingMs > 0) this.#scheduleCheck(remainingMs);
    else this.#onStall();
  }
}
