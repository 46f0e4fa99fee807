/** The limits of a {@link CongestionWindow}. Sizes are in the caller's unit, such as bytes. */
export interface CongestionLimits {
  /** The smallest size. This much work should cause little queueing. */
  readonly sizeMin: number;
  /** The size at the start, to which it also returns while it is mostly unused (RFC 7661). Default: the smallest, without that return. */
  readonly sizeFirst?: number;
  readonly sizeMax: number;
  /** The queueing delay that the work may cause. Slow work varies more, and may add a quarter of its duration. */
  readonly delayMsMax: number;
  /**
   * Background work yields: it treats any delay beyond its shortest duration as a queue, whatever its cause. Other work
   * may be of mixed duration, and accepts what it takes at the smallest size as normal.
   */
  readonly isBackground?: boolean;
}

/**
 * Finds how much work may be in flight, from the time that it takes, as LEDBAT does (RFC 6817). In one round trip, the
 * size doubles if nothing queues, stays at the allowed delay, and halves at most. The caller counts and queues the work.
 * Each sample has a vote in proportion to its size, so work that waits in different queues needs separate windows.
 * If the work becomes faster under load, the queue takes up the difference until the load falls.
 */
export class CongestionWindow {
  readonly #limits: CongestionLimits;
  #size: number;
  #baselineMs: number = Number.POSITIVE_INFINITY;
  /** The mean duration of about one window of the latest work, and the size of that work. */
  #meanMs = 0;
  #meanSize = 0;
  /** The mean size of the other work that was in flight with it. */
  #meanAhead = 0;

  constructor(limits: CongestionLimits) {
    this.#limits = limits;
    this.#size = limits.sizeFirst ?? limits.sizeMin;
  }

  /** How much work may be in flight. Not an integer. */
  get size(): number {
    return this.#size;
  }

  /** The estimated duration of work without queueing. Infinite before the first sample. */
  get baselineMs(): number {
    return this.#baselineMs;
  }

  /** Estimates the duration of new work beside this much other work, from the latest. 0 before the first sample. */
  expectedMs(inFlight: number): number {
    if (this.#meanMs === 0) return 0;
    return this.#baselineMs + (this.#meanMs - this.#baselineMs) * Math.min(1, inFlight / Math.max(1, this.#meanAhead));
  }

  /**
   * Records work that has succeeded, and returns the time by which it exceeded the allowed delay. `inFlight` includes
   * this work, and is the larger of the amounts at its start and at its end. Work in several `parts` may have queued
   * behind itself.
   */
  record(size: number, inFlight: number, tookMs: number, parts = 1): number {
    this.#learn(size, inFlight - size / parts, tookMs);
    const allowedMs = Math.max(this.#limits.delayMsMax, this.#baselineMs / 4);
    const queuedMs = Math.max(0, tookMs - this.#baselineMs);
    // Behind a queue, the duration is proportional to the size, so a larger step would overshoot and oscillate.
    const scaleMs = queuedMs < allowedMs / 2 ? allowedMs : Math.max(allowedMs, tookMs);
    const gain = (allowedMs - queuedMs) / scaleMs;
    // A window that is mostly unused has not been tested.
    if (gain < 0 || 2 * inFlight >= this.#size) this.#resize(size, inFlight, gain);
    else if (this.#size > (this.#limits.sizeFirst ?? Number.POSITIVE_INFINITY)) this.#resize(size, inFlight, -1);
    return Math.max(0, queuedMs - allowedMs);
  }

  /** Records work that has timed out. Work that failed for another reason says nothing about the queue. */
  recordTimeout(size: number, inFlight: number): void {
    this.#resize(size, inFlight, -1);
  }

  /** Returns to the first size, for when the measurements are outdated. */
  restart(): void {
    this.#size = this.#limits.sizeFirst ?? this.#limits.sizeMin;
  }

  #learn(size: number, ahead: number, tookMs: number): void {
    if (this.#limits.isBackground === true) {
      this.#baselineMs = Math.min(this.#baselineMs, tookMs);
      return;
    }
    this.#meanSize = Math.min(this.#size, this.#meanSize + size);
    const weight = size < this.#meanSize ? size / this.#meanSize : 1;
    this.#meanMs += (tookMs - this.#meanMs) * weight;
    this.#meanAhead += (ahead - this.#meanAhead) * weight;
    // No smaller window could have made this work faster, so it shows whether the work itself has become slower. The
    // mean must not be that of a larger window's queue.
    const isUnqueued = ahead < this.#limits.sizeMin && this.#meanAhead < 2 * this.#limits.sizeMin;
    if (isUnqueued || this.#meanMs < this.#baselineMs) this.#baselineMs = this.#meanMs;
  }

  #resize(size: number, inFlight: number, gain: number): void {
    const { sizeMin, sizeMax } = this.#limits;
    // All work in flight together has the weight of at most one window.
    const weight = size * Math.min(1, this.#size / Math.max(size, inFlight));
    this.#size = Math.min(sizeMax, Math.max(sizeMin, this.#size + Math.max(-0.5, gain) * weight));
  }
}
