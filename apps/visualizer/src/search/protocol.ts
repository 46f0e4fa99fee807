import type { Scenario } from "../world/index.ts";
import type { SearchOptions } from "./bounds.ts";
import type { Progress, SearchResult } from "./result.ts";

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
