import { compareKeys } from "../encoding/keys.ts";
import { findFirstIndex } from "../encoding/search.ts";

/**
 * The maximum length of one sorted run of keys. Longer runs are split, so that an insertion moves at most this many
 * keys.
 */
const runMax = 512;

/** A set of keys in the order of `compareKeys`, kept as a list of short sorted runs. */
export class SortedKeys {
  /** No run is empty, and every key of a run is below those of the next. */
  readonly #runs: string[][] = [];

  /** Inserts a key, which must be absent. */
  add(key: string): void {
    const index = Math.max(0, this.#findRunIndex(key));
    const run = this.#runs[index];
    if (run === undefined) {
      this.#runs.push([key]);
      return;
    }
    run.splice(firstIndexAbove(run, key), 0, key);
    if (run.length > runMax) this.#runs.splice(index + 1, 0, run.splice(runMax / 2));
  }

  /** Removes a key, which must be present. */
  remove(key: string): void {
    const index = this.#findRunIndex(key);
    const run = this.#runs[index];
    if (run === undefined) return;
    run.splice(firstIndexAbove(run, key) - 1, 1);
    if (run.length === 0) this.#runs.splice(index, 1);
  }

  /**
   * Yields the keys above `after` in order, or all keys if it is undefined. The set must not change during the
   * iteration.
   */
  *keysAbove(after: string | undefined): Generator<string> {
    let index = after === undefined ? 0 : Math.max(0, this.#findRunIndex(after));
    let at = after === undefined ? 0 : firstIndexAbove(this.#runs[index] ?? [], after);
    for (let run = this.#runs[index]; run !== undefined; run = this.#runs[++index]) {
      for (; at < run.length; at++) yield run[at] as string;
      at = 0;
    }
  }

  /** Returns the index of the last run that starts at or below the key, or -1 if there is none. */
  #findRunIndex(key: string): number {
    return findFirstIndex(this.#runs.length, (index) => compareKeys(this.#runs[index]?.[0] as string, key) > 0) - 1;
  }
}

/** Returns the index of the first key in a run that is above the given key. */
function firstIndexAbove(run: readonly string[], key: string): number {
  return findFirstIndex(run.length, (index) => compareKeys(run[index] as string, key) > 0);
}
