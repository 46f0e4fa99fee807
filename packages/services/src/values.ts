// Limits, and parsers for durations, sizes, URLs and JSON. The CLI loads this entry point, so it must not import the services.

export { keyBytesMax } from "./base/context.ts";
export { matchesJson } from "./base/json-match.ts";
export { findLossyJson } from "./base/json-text.ts";
export { isPriorityCall, isPriorityRegister } from "./base/priority.ts";
export { bundleBytesMax, payloadLimits, ttlMsMax, ttlMsMin } from "./base/limits.ts";
export { UnitError, formatDurationMs, formatSizeBytes, parseDurationMs, parseSizeBytes } from "./base/units.ts";
export {
  type NodeUrl,
  UrlError,
  formatUrl,
  isLoopback,
  isSameUrl,
  isWildcard,
  parseListenUrl,
  parsePeerUrl,
} from "./base/url.ts";
export { validateZone } from "./cluster/directory/zone.ts";

// The names under which earlier releases exported these symbols.
export {
  /** @deprecated Use `findLossyJson`. */
  findLossyJson as lossyPart,
} from "./base/json-text.ts";
export {
  /** @deprecated Use `validateZone`. */
  validateZone as zoneProblem,
} from "./cluster/directory/zone.ts";
