// Tracks whether several nodes run many transactions. They then cost less on one coordinator even if they do not
// conflict: it needs no prepare phases, and commits them in groups. These are hints only. Pure.

/** A node is busy if it has started this many transactions within the window. */
const transactionsMin = 32;
const windowMs = 1_000;

/** How long a node runs its transactions locally after forwarding brought no benefit. */
const pauseMs = 2_000;

/**
 * The node pauses the forwarding of uncontended transactions after this many consecutive responses that show no other
 * busy node. One response is not enough, because other nodes may become busy a little later.
 */
const aloneMax = 32;

/**
 * How long the coordinator remembers a busy node. It exceeds `pauseMs`, so that nodes that alternately stop forwarding
 * still detect each other.
 */
const rememberMs = 1.5 * pauseMs;

/** The sender's view: the rate of this node's transactions, and whether forwarding them helps. */
export class OwnLoad {
  readonly #startedAtMs = new Float64Array(transactionsMin).fill(Number.NEGATIVE_INFINITY);
  #oldest = 0;
  #aloneResponses = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  /** Records a transaction, and returns whether the node is busy. */
  recordStart(nowMs: number): boolean {
    const oldestMs = this.#startedAtMs[this.#oldest] as number;
    this.#startedAtMs[this.#oldest] = nowMs;
    this.#oldest = (this.#oldest + 1) % transactionsMin;
    return nowMs - oldestMs < windowMs;
  }

  /** Records whether the coordinator that ran a transaction knew of no other busy node. */
  recordForwarded(isAlone: boolean, nowMs: number): void {
    this.#aloneResponses = isAlone ? this.#aloneResponses + 1 : 0;
    if (this.#aloneResponses >= aloneMax) this.pause(nowMs);
  }

  /** Keeps the uncontended transactions on this node for a while. */
  pause(nowMs: number): void {
    this.#aloneResponses = 0;
    this.#pausedUntilMs = nowMs + pauseMs;
  }

  isPaused(nowMs: number): boolean {
    return nowMs < this.#pausedUntilMs;
  }
}

/** The coordinator's view: the last node whose transactions it ran, and when it last ran those of another. */
export class BusyNodes {
  #last: string | undefined;
  #lastAtMs = Number.NEGATIVE_INFINITY;
  #otherAtMs = Number.NEGATIVE_INFINITY;

  /** Records a transaction of a node, and returns whether any other node is busy. */
  ran(node: string, nowMs: number): boolean {
    if (node !== this.#last) this.#otherAtMs = this.#lastAtMs;
    this.#last = node;
    this.#lastAtMs = nowMs;
    return nowMs - this.#otherAtMs < rememberMs;
  }
}
