import { ServiceError } from "../base/error.ts";

/** How many watches a node has at a time, over all its edges. */
const watchesMax = 100_000;
/** A node that has reached no quorum for so long tells nobody that all is well: others may hear of changes. */
const lostMs = 2_000;

/** Who watches at this node: counted for the metrics, bounded, and told when it stops. */
export class Watchers {
  /** Streams of any kind that tell of watches. */
  readonly #streams = new Set<() => void>();
  #watches = 0;
  #isDraining = false;
  /** Since when the node reaches no quorum, a time of its clock. */
  #lostAt: number | undefined;
  #isLost = false;
  /** Puts and deletes that were told, since the node was started. */
  events = 0;
  /** Watches that came with a position that this node does not know, and were told everything again. */
  resyncs = 0;

  get streams(): number {
    return this.#streams.size;
  }

  get watches(): number {
    return this.#watches;
  }

  /**
   * A stream is there, until the returned function is called. `onEnd` is called once if the node has to end it, because it
   * stops or is cut off. Throws if it is cut off already.
   */
  join(onEnd: () => void): () => void {
    if (this.#isLost) throw new ServiceError("NO_QUORUM", "this node reaches no quorum, and would hear of no change");
    const leave = (): void => void this.#streams.delete(stream);
    const stream = (): void => {
      leave();
      onEnd();
    };
    this.#streams.add(stream);
    if (this.#isDraining) stream();
    return leave;
  }

  /** Told again and again whether the node reaches a quorum. */
  reach(isReached: boolean, now: number): void {
    this.#lostAt = isReached ? undefined : (this.#lostAt ?? now);
    const isLost = this.#lostAt !== undefined && now - this.#lostAt >= lostMs;
    if (isLost && !this.#isLost) this.#endAll();
    this.#isLost = isLost;
  }

  /** A watch begins. Throws where there are too many. */
  begin(): void {
    if (this.#watches >= watchesMax) {
      throw new ServiceError("OVERLOADED", `this node has ${watchesMax} watches; use another one, or watch by prefix`, {
        limit: String(watchesMax),
      });
    }
    this.#watches++;
  }

  /** One has ended. */
  end(): void {
    this.#watches--;
  }

  /** The node stops: every stream ends in good order, and those that come from now on at once. */
  drain(): void {
    this.#isDraining = true;
    this.#endAll();
  }

  #endAll(): void {
    for (const stream of this.#streams) stream();
  }
}
