import { startStore } from "../clusters/start.ts";
import { driverOptions } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import { type Load, type LoadReport, VALUE_BYTES } from "../generators/load.ts";
import { reportToMetrics } from "../generators/recorder.ts";
import type { Measurement } from "../samples/sample.ts";
import { sumErrors } from "../samples/statistics.ts";
import type { Cell, Run, Suite } from "../suite.ts";

const KEYS = { prefix: "watched", count: 1_000, digits: 3 };
const PER_SECOND = 1_000;
/** The concurrency of puts to unwatched keys, which measure the remaining capacity. */
const OTHERS_IN_FLIGHT = 64;
const OTHER_KEYS = { prefix: "unwatched", count: 10_000 };
const WATCH_MS = 60_000;

/**
 * Watchers divide a set of keys that are put at a fixed rate. This load is measured alone, and next to a closed-loop
 * put load both with and without the watchers.
 */
export const watchSuite: Suite<Cell & { readonly watchers: number }> = {
  cells: [1, 100, 10_000].map((watchers) => ({
    id: `watch/${watchers}`,
    title: `${watchers} watchers of ${KEYS.count} keys at ${PER_SECOND} puts/s`,
    watchers,
  })),
  supports: ["quorate", "etcd", "gateway"],
  // Each measurement runs three loads.
  timing: ({ jitWarmUpMs, warmUpMs }) => ({ jitWarmUpMs: jitWarmUpMs / 2, warmUpMs: warmUpMs / 4 }),
  async deploy({ system, onClose }) {
    const cluster = await startStore(system);
    onClose(() => cluster.close());
    const drivers = [driverOptions(system, "session", [await cluster.leader()])];
    const others = await startGenerator(drivers);
    onClose(() => others.close());
    await others.preload(OTHER_KEYS, VALUE_BYTES);
    return {
      async measure({ watchers }, run) {
        await using watching = await startGenerator(drivers);
        return await measureWatches(watching, others, watchers, run);
      },
    };
  },
};

async function measureWatches(
  watching: Generator,
  others: Generator,
  watchers: number,
  run: Run,
): Promise<Measurement> {
  const base = { ...run, keys: OTHER_KEYS, valueBytes: VALUE_BYTES };
  const steady: Load = { ...base, operation: "dated", keys: KEYS, pace: { kind: "paced", perSecond: PER_SECOND } };
  const most: Load = { ...base, operation: "put", pace: { kind: "closed", inFlight: OTHERS_IN_FLIGHT } };
  const runBothLoads = async (): Promise<readonly LoadReport[]> =>
    (await Promise.all([others.run(most), watching.run(steady)])).flat();
  const unwatched = await runBothLoads();
  const startedAt = performance.now();
  await watching.watch({ keys: KEYS, watchers, withinMs: WATCH_MS });
  const beginMs = performance.now() - startedAt;
  const alone = await watching.run(steady);
  const watched = await runBothLoads();
  return {
    metrics: {
      ...toWatchMetrics(alone),
      beginMs,
      putsPerSecond: throughputOf(watched),
      unwatchedPerSecond: throughputOf(unwatched),
    },
    errors: sumErrors([...unwatched, ...alone, ...watched]),
  };
}

/** The metrics of the watch events, and the latency of the puts that caused them. */
function toWatchMetrics([puts, events]: readonly LoadReport[]): Readonly<Record<string, number>> {
  if (puts === undefined || events === undefined) throw new Error("the watchers returned no result");
  const { p50Ms: putP50Ms, p99Ms: putP99Ms } = puts.latencies;
  return { ...reportToMetrics(events), putP50Ms, putP99Ms };
}

function throughputOf([first]: readonly LoadReport[]): number {
  if (first === undefined) throw new Error("a load generator returned no result");
  return reportToMetrics(first).perSecond;
}
