import { ServiceError } from "../base/error.ts";

/** The maximum number of concurrent watches on a node, across all interfaces. */
const watchesMax = 100_000;
/** After this long without a quorum the node ends its watch streams, because they may be missing changes. */
const lostMs = 2_000;

/** Counts and limits the watches of this node, and ends their streams when it stops or loses its quorum. */
export class Watchers {
  /** The callbacks that end the open watch streams. */
  readonly #streams = new Set<() => void>();
  watches = 0;
  #isDraining = false;
  /** When the node lost its quorum. */
  #lostAt: number | undefined;
  #isLost = false;
  /** The number of put and delete events sent since the node started. */
  events = 0;
  /** The number of watches that were reset because this node did not recognize their position. */
  resyncs = 0;

  get streams(): number {
    return this.#streams.size;
  }

  /**
   * Registers a stream until the returned function is called. `onEnd` is called once if the node stops or loses its
   * quorum. Throws NO_QUORUM if the quorum is already lost.
   */
  addStream(onEnd: () => void): () => void {
    if (this.#isLost)
      throw new ServiceError("NO_QUORUM", "this node cannot reach a quorum, so a watch would miss changes");
    const leave = (): void => void this.#streams.delete(endStream);
    const endStream = (): void => {
      leave();
      onEnd();
    };
    this.#streams.add(endStream);
    if (this.#isDraining) endStream();
    return leave;
  }

  /** Records whether the latest health check reached a quorum, and ends all streams after `lostMs` without one. */
  recordQuorum(isReached: boolean, now: number): void {
    this.#lostAt = isReached ? undefined : (this.#lostAt ?? now);
    const isLost = this.#lostAt !== undefined && now - this.#lostAt >= lostMs;
    if (isLost && !this.#isLost) this.endStreams();
    this.#isLost = isLost;
  }

  /** Ends the open streams, whose clients then resume their watches. */
  endStreams(): void {
    for (const endStream of this.#streams) endStream();
  }

  /** Counts a new watch. Throws OVERLOADED at the limit. */
  addWatch(): void {
    if (this.watches >= watchesMax) {
      const message = `this node already has the maximum of ${watchesMax} watches; use another node, or watch a prefix`;
      throw new ServiceError("OVERLOADED", message, { limit: String(watchesMax) });
    }
    this.watches++;
  }

  /** Counts a watch that has ended. */
  end(): void {
    this.watches--;
  }

  /** Gracefully ends all streams for a shutdown, including those that are registered later. */
  drain(): void {
    this.#isDraining = true;
    this.endStreams();
  }
}
