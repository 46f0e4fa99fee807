/** The faults that the search may inject, and its limits. */
export interface SearchOptions {
  /** The number of times that each general (a client with its own proposer) runs its program. */
  readonly runs: number;
  /** The number of times that each proposer may time out. */
  readonly giveUps: number;
  /** The number of requests that may be delivered twice. */
  readonly duplicates: number;
  /** The total number of proposer restarts. Each restart allows one more run of the program. */
  readonly restarts: number;
  /** The total number of acceptor disk losses. */
  readonly wipes: number;
  /** The maximum ballot counter. Paths on which a proposer exceeds it are pruned. */
  readonly counterMax: number;
  /** The number of random runs that go beyond these bounds. */
  readonly walks: number;
  /** The bounds of the search itself. */
  readonly statesMax: number;
  readonly depthMax: number;
  readonly deadlineMs: number;
}
