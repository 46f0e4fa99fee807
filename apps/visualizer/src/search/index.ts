export { SearchError, startSearch } from "./client.ts";
export { findFirstDifference } from "./difference.ts";
export type { Progress, SearchResult } from "./result.ts";
export { type Verdict, checkLinearizability } from "./verdict.ts";
