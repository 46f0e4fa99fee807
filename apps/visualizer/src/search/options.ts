import type { SearchOptions } from "./bounds.ts";
import { labels } from "./labels.ts";

/** The default search options. */
const defaultOptions: SearchOptions = {
  runs: 1,
  giveUps: 1,
  duplicates: 0,
  restarts: 0,
  wipes: 0,
  counterMax: 3,
  walks: 100_000,
  statesMax: 1_000_000,
  depthMax: 200,
  deadlineMs: 20_000,
};

/** Fills in the defaults. Throws a RangeError that names the first invalid option. */
export function resolveOptions(given: Partial<SearchOptions>): SearchOptions {
  const options = { ...defaultOptions, ...given };
  for (const [name, value] of Object.entries(options)) {
    const least = ["runs", "counterMax", "statesMax", "depthMax", "deadlineMs"].includes(name) ? 1 : 0;
    if (!Number.isSafeInteger(value) || value < least) throw new RangeError(labels.search.bound(name, value, least));
  }
  return options;
}
