/**
 * After the first rejection, a phase waits 1/`rejectionShare` of the round timeout, or longer if that proved too short.
 */
const dissentShare = 10;

/**
 * After a conflict, a phase waits at least 1/`aliveShare` of the round timeout, or `aliveFactor` times the typical
 * phase latency.
 */
const aliveShare = 50;
const aliveFactor = 4;

/** The longest phase timeout, as a multiple of the round timeout. */
const timeoutFactorMax = 2;

/** The weight of a new sample in the moving average. */
const weight = 0.1;

/** The weight of a new sample in the latency average, whose samples do not overlap in time and are therefore fewer. */
const latencyWeight = 0.3;

/** Tracks the latency of this node's phases, and derives their timeouts from it. */
export class AdaptiveTimeout {
  readonly roundMs: number;
  #dissentMs: number;
  #typicalMs = 0;
  #latencyMs = 0;
  #sampledAtMs = Number.NEGATIVE_INFINITY;

  constructor(roundMs: number) {
    this.roundMs = roundMs;
    this.#dissentMs = roundMs / dissentShare;
  }

  /**
   * The phase timeout. It grows with the typical latency, because retrying rounds whose replies are still in flight
   * would add load to an overloaded cluster.
   */
  get timeoutMs(): number {
    return Math.min(timeoutFactorMax * this.roundMs, Math.max(this.roundMs, aliveFactor * this.#typicalMs));
  }

  /** The moving average of the phase latency. */
  get typicalMs(): number {
    return this.#typicalMs;
  }

  /** Like `typicalMs`, but only of the phases that reached a verdict, so that an outage does not look like a slow network. */
  get latencyMs(): number {
    return this.#latencyMs;
  }

  /** How long a phase waits after its first rejection. */
  get dissentMs(): number {
    return this.#dissentMs;
  }

  /** How long a phase waits after the first conflict: longer than a healthy store takes to reply. */
  get conflictMs(): number {
    const shortest = this.roundMs / aliveShare;
    return Math.min(this.roundMs / dissentShare, Math.max(shortest, aliveFactor * this.#typicalMs));
  }

  /** Records a phase that reached a verdict. `rejectedAtMs` is the time of its first negative reply, if any. */
  ended(startedAtMs: number, dissentAtMs: number | undefined, nowMs: number): void {
    // A pause of this process delays all running phases, and must not count once for each of them.
    if (startedAtMs >= this.#sampledAtMs && nowMs - startedAtMs <= this.timeoutMs) {
      this.#latencyMs += latencyWeight * (nowMs - startedAtMs - this.#latencyMs);
      this.#sampledAtMs = nowMs;
    }
    this.#took(nowMs - startedAtMs);
    if (dissentAtMs === undefined || (nowMs - dissentAtMs) * 2 >= this.#dissentMs) return;
    this.#dissentMs = Math.max(this.roundMs / dissentShare, this.#dissentMs / 2);
  }

  /** Records a phase that timed out without any negative reply. */
  missed(timeoutMs: number): void {
    this.#took(timeoutMs);
  }

  #took(tookMs: number): void {
    this.#typicalMs += weight * (tookMs - this.#typicalMs);
  }

  /**
   * Doubles the wait after a rejection. If one store always rejects and the others are slow, a short wait would prevent
   * a quorum.
   */
  lengthen(): void {
    this.#dissentMs = Math.min(this.roundMs, this.#dissentMs * 2);
  }
}
