import {
  type Ballot,
  type BallotSource,
  type ProposerId,
  drawBallot,
  isAbsurdCounter,
  observeCounter,
} from "@quorate/synod";
import type { Observer } from "../api/ports.ts";

/** Generates all ballots of this process (R15), and tracks the highest counter seen (R20). */
export class Ballots {
  #source: BallotSource;
  readonly #observe: Observer;

  /** Creates a generator whose first ballot has a counter above `counter`. */
  constructor(proposer: ProposerId, counter: number, observe: Observer) {
    this.#source = { proposer, counter };
    this.#observe = observe;
  }

  /** The id of this process. */
  get proposer(): ProposerId {
    return this.#source.proposer;
  }

  /** The highest counter generated or observed so far. */
  get counter(): number {
    return this.#source.counter;
  }

  /**
   * Returns a new ballot. `ahead` skips that many counters, to outbid proposers that generate ballots while this one is
   * in flight.
   */
  draw(epoch: number, ahead = 0): Ballot {
    this.skip(ahead);
    const [source, ballot] = drawBallot(this.#source, epoch);
    this.#source = source;
    return ballot;
  }

  /** Leaves this many counters unused. */
  skip(count: number): void {
    if (count > 0) this.#source = observeCounter(this.#source, this.#source.counter + count);
  }

  /**
   * Raises the counter to that of a received ballot. If the counter is implausibly high, reports it and returns false
   * instead (R20).
   */
  observeBallot(ballot: Ballot): boolean {
    const highest = this.#source.counter;
    if (ballot.counter <= highest) return true;
    if (isAbsurdCounter(highest, ballot.counter)) {
      this.#observe({ kind: "absurd-counter", counter: ballot.counter, highest });
      return false;
    }
    this.#source = observeCounter(this.#source, ballot.counter);
    return true;
  }
}
