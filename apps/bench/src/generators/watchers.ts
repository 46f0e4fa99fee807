import { setTimeout as sleep } from "node:timers/promises";
import { withTimeout } from "@quorate/harness/wait";
import { readTimestamp } from "./timestamps.ts";
import type { Driver, ListedEntry } from "./driver.ts";
import type { Keys, LoadReport, Watching } from "./load.ts";
import { formatKey } from "./loops.ts";
import { createRecorder, type Recorder } from "./recorder.ts";

/** A set of established watches. */
export type Watchers = Awaited<ReturnType<typeof startWatchers>>;

interface Watcher {
  /** The timestamp of the last value received, by key. */
  readonly known: Map<string, number>;
  /** The timestamps of the final values that have not arrived yet. */
  readonly missing: Map<string, number>;
}

/** How long after a load the final values may take to reach all watchers. */
const LAST_WITHIN_MS = 10_000;

/** Starts the watches and takes ownership of the driver. Resolves when all are established. */
export async function startWatchers(
  driver: Driver,
  { keys, watchers, withinMs }: Watching,
  lastWithinMs = LAST_WITHIN_MS,
) {
  const startedAt = performance.now();
  const all: Watcher[] = [];
  const byRange = new Map<string, Watcher[]>();
  let recorder: Recorder | undefined;
  let missing = 0;
  let complete = Promise.withResolvers<void>();

  const startWatch = async (range: string): Promise<void> => {
    const watcher: Watcher = { known: new Map(), missing: new Map() };
    all.push(watcher);
    byRange.getOrInsert(range, []).push(watcher);
    if (driver.watch === undefined) throw new Error("this client does not support watches");
    await driver.watch(range.length === keyLength(keys) ? { key: range } : { prefix: range }, (key, value) => {
      const timestamp = readTimestamp(value);
      watcher.known.set(key, timestamp);
      recorder?.recordSuccess(0, timestamp, performance.now(), 0);
      if (watcher.missing.get(key) !== timestamp) return;
      watcher.missing.delete(key);
      if (--missing === 0) complete.resolve();
    });
  };

  const waitForFinalValues = async (last: readonly ListedEntry[]): Promise<void> => {
    complete = Promise.withResolvers();
    for (const { key, value } of last) {
      const timestamp = readTimestamp(value);
      // Skip values written before this load, because not every system reports values that predate the watch.
      if (!(timestamp >= startedAt && timestamp <= performance.now())) continue;
      for (const watcher of byRange.get(key.slice(0, rangeLength)) ?? []) {
        if (watcher.known.get(key) === timestamp) continue;
        watcher.missing.set(key, timestamp);
        missing += 1;
      }
    }
    if (missing > 0) await Promise.race([complete.promise, sleep(lastWithinMs, undefined, { ref: false })]);
  };

  const ranges = assignWatchRanges(keys, watchers);
  const rangeLength = ranges[0]?.length ?? 0;
  await withTimeout(`${watchers} watches to start`, withinMs, Promise.all(ranges.map(startWatch)));
  return {
    /**
     * Records the events of a load of timestamped puts, from the end of its warm-up until every watcher has the final
     * state of its keys. Latency is the time from sending a put to receiving its event.
     */
    async record(warmUpMs: number, load: Promise<unknown>): Promise<LoadReport> {
      await Promise.race([sleep(warmUpMs, undefined, { ref: false }), load]);
      const counting = createRecorder(1, performance.now());
      recorder = counting;
      await load;
      await waitForFinalValues(await driver.list(formatKey(keys, "")));
      counting.end(performance.now());
      recorder = undefined;
      for (; missing > 0; missing--) counting.recordFailure(new Error("final state not delivered"));
      for (const watcher of all) watcher.missing.clear();
      return counting.reports()[0];
    },
    close: () => driver.close(),
  };
}

/** The key that each watcher watches, or its prefix if there are fewer watchers than keys. */
export function assignWatchRanges(keys: Keys, watchers: number): readonly string[] {
  const digits = Math.min(keys.digits ?? 0, Math.round(Math.log10(watchers)));
  const numbered = { ...keys, digits };
  return Array.from({ length: watchers }, (_, index) => formatKey(numbered, digits === 0 ? "" : index % 10 ** digits));
}

function keyLength(keys: Keys): number {
  return formatKey(keys, 0).length;
}
