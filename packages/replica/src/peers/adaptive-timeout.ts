/**
 * After the first rejection, a phase waits 1/`rejectionDivisor` of the round timeout, or longer if that proved too
 * short.
 */
const rejectionDivisor = 10;

/**
 * After a conflict, a phase waits 1/`conflictDivisor` of the round timeout, or `latencyFactor` times the typical phase
 * latency if that is longer, but at most the initial wait after a rejection.
 */
const conflictDivisor = 50;
const latencyFactor = 4;

/** The longest phase timeout, as a multiple of the round timeout. */
const timeoutFactorMax = 2;

/** The weight of a new sample in the moving average. */
const weight = 0.1;

/** The weight of a new sample in `latencyMs`, whose samples do not overlap in time and are therefore fewer. */
const latencyWeight = 0.3;

/** Tracks the latency of this node's phases, and derives their timeouts from it. */
export class AdaptiveTimeout {
  readonly roundMs: number;
  #rejectionWaitMs: number;
  #typicalMs = 0;
  #latencyMs = 0;
  #sampledAtMs = Number.NEGATIVE_INFINITY;

  constructor(roundMs: number) {
    this.roundMs = roundMs;
    this.#rejectionWaitMs = roundMs / rejectionDivisor;
  }

  /**
   * The phase timeout. It grows with the typical latency, because retrying rounds whose replies are still in flight
   * would add load to an overloaded cluster.
   */
  get timeoutMs(): number {
    return Math.min(this.longestMs, Math.max(this.roundMs, latencyFactor * this.#typicalMs));
  }

  /** The round timeout plus the allowance for slow phases. Unlike the phase timeout, it has no upper bound. */
  get patienceMs(): number {
    return this.roundMs + latencyFactor * this.#typicalMs;
  }

  /** The upper bound of the phase timeout. */
  get longestMs(): number {
    return timeoutFactorMax * this.roundMs;
  }

  /** The moving average of the phase latency, including phases that timed out. */
  get typicalMs(): number {
    return this.#typicalMs;
  }

  /**
   * The average latency of the Paxos phases that did not time out, so that an outage is not mistaken for a slow
   * network.
   */
  get latencyMs(): number {
    return this.#latencyMs;
  }

  /** How long a phase waits after its first rejection. */
  get rejectionWaitMs(): number {
    return this.#rejectionWaitMs;
  }

  /** How long a phase waits after the first conflict: longer than a healthy store takes to reply. */
  get conflictMs(): number {
    const shortest = this.roundMs / conflictDivisor;
    return Math.min(this.roundMs / rejectionDivisor, Math.max(shortest, latencyFactor * this.#typicalMs));
  }

  /**
   * Records a Paxos phase that succeeded or failed before its timeout. `rejectedAtMs` is the time of its first negative
   * reply, if any.
   */
  recordVerdict(startedAtMs: number, rejectedAtMs: number | undefined, nowMs: number): void {
    // A pause of this process delays all running phases, and must not count once for each of them.
    if (startedAtMs >= this.#sampledAtMs && nowMs - startedAtMs <= this.timeoutMs) {
      this.#latencyMs += latencyWeight * (nowMs - startedAtMs - this.#latencyMs);
      this.#sampledAtMs = nowMs;
    }
    this.#addSample(nowMs - startedAtMs);
    if (rejectedAtMs === undefined || (nowMs - rejectedAtMs) * 2 >= this.#rejectionWaitMs) return;
    this.#rejectionWaitMs = Math.max(this.roundMs / rejectionDivisor, this.#rejectionWaitMs / 2);
  }

  /** Records a phase that timed out without any negative reply. */
  recordTimeout(timeoutMs: number): void {
    this.#addSample(timeoutMs);
  }

  #addSample(tookMs: number): void {
    this.#typicalMs += weight * (tookMs - this.#typicalMs);
  }

  /**
   * Doubles the wait after a rejection. If one store always rejects and the others are slow, a short wait would prevent
   * a quorum.
   */
  extendRejectionWait(): void {
    this.#rejectionWaitMs = Math.min(this.roundMs, this.#rejectionWaitMs * 2);
  }
}
