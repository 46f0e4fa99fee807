/** The faults that the search may inject, and its limits. */
export interface SearchOptions {
  /** The number of times that each general runs its program. */
  readonly runs: number;
  /** The number of times that each general may give up waiting. */
  readonly giveUps: number;
  /** How many requests are served twice. */
  readonly duplicates: number;
  /** The total number of general restarts. Each restart allows one more run of the program. */
  readonly restarts: number;
  /** The total number of acceptor disk losses. */
  readonly wipes: number;
  /** A general stops when its `counter` would exceed this value. */
  readonly counterMax: number;
  /** The number of random runs that go beyond these bounds. */
  readonly walks: number;
  /** The bounds of the search itself. */
  readonly statesMax: number;
  readonly depthMax: number;
  readonly deadlineMs: number;
}
