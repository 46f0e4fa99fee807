import { startGenerator } from "../generators/generator.ts";
import type { Load, LoadReport } from "../generators/load.ts";
import { decodeLatencies } from "../generators/recorder.ts";
import type { Sample } from "../samples/sample.ts";
import { sumErrors } from "../samples/statistics.ts";
import { type Cell, type Context, recordInterleaved, VALUE_BYTES } from "./cell.ts";
import { type Contender, contenders, keyOwnerByContender, reportToMetrics } from "./contenders.ts";

/** The watcher counts to measure. */
export const watcherCounts: readonly number[] = [1, 100, 10_000];

export function watchCellId(watchers: number): string {
  return `watch/${watchers}`;
}

const KEYS = { prefix: "watched", count: 1_000, digits: 3 };
const PER_SECOND = 1_000;
/** The concurrency of puts to unwatched keys, which measure the remaining capacity. */
const OTHERS_IN_FLIGHT = 64;
const WATCH_MS = 60_000;

/**
 * Watchers divide a set of keys that are put at a fixed rate. This load is measured alone, and next to a closed-loop
 * put load both with and without the watchers.
 */
export function watchCell(watchers: number): Cell {
  return {
    id: watchCellId(watchers),
    title: `${watchers} watchers of ${KEYS.count} keys at ${PER_SECOND} puts/s`,
    async run(context) {
      const systems = [contenders.quorateSession, ...(context.tools.etcd === undefined ? [] : [contenders.etcdUnary])];
      await recordInterleaved(context, systems, (system, repetition) =>
        measureSample(context, system, watchers, repetition),
      );
    },
  };
}

async function measureSample(
  context: Context,
  contender: Contender,
  watchers: number,
  repetition: number,
): Promise<Sample> {
  const { testbed, warmUpMs, measureMs } = context;
  const kind = keyOwnerByContender[contender];
  const endpoints = await testbed.endpoints(kind);
  const others = await testbed.generator(kind);
  const keys = await testbed.keys(VALUE_BYTES, kind);
  const base = { valueBytes: VALUE_BYTES, seed: repetition, warmUpMs, measureMs };
  const steady: Load = { ...base, operation: "dated", keys: KEYS, pace: { kind: "paced", perSecond: PER_SECOND } };
  const most: Load = { ...base, operation: "put", keys, pace: { kind: "closed", inFlight: OTHERS_IN_FLIGHT } };
  await using watching = await startGenerator([{ kind, endpoints }]);
  const runBothLoads = async (): Promise<readonly LoadReport[]> =>
    (await Promise.all([others.run(most), watching.run(steady)])).flat();
  const unwatched = await runBothLoads();
  const startedAt = performance.now();
  await watching.watch({ keys: KEYS, watchers, withinMs: WATCH_MS });
  const beginMs = performance.now() - startedAt;
  const alone = await watching.run(steady);
  const watched = await runBothLoads();
  return {
    contender,
    repetition,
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
  const { p50Ms: putP50Ms, p99Ms: putP99Ms } = decodeLatencies(puts);
  return { ...reportToMetrics(events), putP50Ms, putP99Ms };
}

function throughputOf([first]: readonly LoadReport[]): number {
  if (first === undefined) throw new Error("a load generator returned no result");
  return reportToMetrics(first).perSecond;
}
