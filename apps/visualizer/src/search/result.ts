import type { Action, Scenario } from "../world/index.ts";
import type { SearchOptions } from "./bounds.ts";

/** The progress of a search in its current scope. */
export interface Progress {
  /** The number of distinct states found. */
  readonly states: number;
  readonly transitions: number;
  /** The number of choices from the start to the states being explored. */
  readonly depth: number;
  /** The number of states still to explore. */
  readonly queue: number;
  /** The number of random runs beyond the current scope. */
  readonly walks: number;
  /** The time since the search began. */
  readonly elapsedMs: number;
}

/** The result of a search. Its actions can be applied to the initial world in order. */
export type SearchResult =
  | {
      readonly kind: "violation";
      readonly actions: readonly Action[];
      readonly words: string;
      readonly progress: Progress;
    }
  | {
      readonly kind: "failed";
      readonly actions: readonly Action[];
      readonly message: string;
      readonly progress: Progress;
    }
  | {
      readonly kind: "none";
      /** `fixpoint` if the scope was explored exhaustively, otherwise the limit that was reached. */
      readonly ended: "fixpoint" | "states" | "depth" | "time";
      /** A description of the last scope searched. */
      readonly scope: string;
      /** A description of the largest scope that was explored exhaustively. */
      readonly finished: string | undefined;
      /** Why some histories could not be checked; undefined if all were checked. */
      readonly undecided: string | undefined;
      readonly progress: Progress;
    };

/** The external dependencies of a search. */
export interface SearchPorts {
  readonly nowMs: () => number;
  /** Called about five times a second. */
  readonly onProgress: (progress: Progress) => void;
}

/** The single request sent to the worker. */
export interface SearchRequest {
  readonly scenario: Scenario;
  readonly options: Partial<SearchOptions>;
}

/** The worker's messages: progress reports, then one final message of another kind. */
export type SearchReport =
  | { readonly kind: "progress"; readonly progress: Progress }
  | { readonly kind: "result"; readonly result: SearchResult }
  | { readonly kind: "problem"; readonly message: string };
