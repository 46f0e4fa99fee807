/** After a first refusal a phase waits for this share of its patience, longer where that was too short. */
const dissentShare = 10;

/**
 * The wait after a conflict: at least this share of a round's patience, or this many times the typical duration of a
 * phase.
 */
const aliveShare = 50;
const aliveFactor = 4;

/** The longest patience with slow phases, in rounds' patience. */
const timeoutFactorMax = 2;

/** The weight of a new sample in the typical duration. */
const weight = 0.1;

/** How long the phases of a node take, and how long they wait for those that have not answered. */
export class AdaptiveTimeout {
  readonly roundMs: number;
  #dissentMs: number;
  #typicalMs = 0;

  constructor(roundMs: number) {
    this.roundMs = roundMs;
    this.#dissentMs = roundMs / dissentShare;
  }

  /**
   * How long a phase waits for a verdict. It grows with the typical duration: an overloaded cluster would have even
   * more to do if rounds were given up, and made again, while their answers are on the way.
   */
  get timeoutMs(): number {
    return Math.min(timeoutFactorMax * this.roundMs, Math.max(this.roundMs, aliveFactor * this.#typicalMs));
  }

  /** How long phases take, smoothed. */
  get typicalMs(): number {
    return this.#typicalMs;
  }

  /** How long a phase waits after a first refusal. */
  get dissentMs(): number {
    return this.#dissentMs;
  }

  /** How long a phase waits after a first conflict: longer than living stores take to answer. */
  get conflictMs(): number {
    const shortest = this.roundMs / aliveShare;
    return Math.min(this.roundMs / dissentShare, Math.max(shortest, aliveFactor * this.#typicalMs));
  }

  /** A phase came to a verdict, after a dissent or without one. */
  ended(startedAtMs: number, dissentAtMs: number | undefined, nowMs: number): void {
    this.#took(nowMs - startedAtMs);
    if (dissentAtMs === undefined || (nowMs - dissentAtMs) * 2 >= this.#dissentMs) return;
    this.#dissentMs = Math.max(this.roundMs / dissentShare, this.#dissentMs / 2);
  }

  /** A phase was given up after this patience, without any refusal. */
  missed(timeoutMs: number): void {
    this.#took(timeoutMs);
  }

  #took(tookMs: number): void {
    this.#typicalMs += weight * (tookMs - this.#typicalMs);
  }

  /**
   * Doubles the wait after a refusal: if one store always refuses and the others are slow, a short wait would keep a
   * quorum from forming.
   */
  lengthen(): void {
    this.#dissentMs = Math.min(this.roundMs, this.#dissentMs * 2);
  }
}
