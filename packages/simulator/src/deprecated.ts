// The names under which earlier releases exported these symbols.

export {
  /** @deprecated Use `ShrinkResult`. */
  type ShrinkResult as Shrunken,
} from "./shrink.ts";
export {
  /** @deprecated Use `mergeSummaries`. */
  mergeSummaries as merged,
} from "./summary.ts";
export {
  /** @deprecated Use `TimedFaults`. */
  type TimedFaults as Storm,
} from "./plan.ts";
