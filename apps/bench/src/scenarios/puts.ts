import type { Generator } from "../generators/generator.ts";
import type { Keys, LoadReport, Load } from "../generators/load.ts";
import { type Context, VALUE_BYTES } from "../workloads/cell.ts";
import type { Sample } from "../samples/sample.ts";
import { reportToMetrics } from "../workloads/contenders.ts";

/** The concurrency of {@link measurePuts}. */
export const IN_FLIGHT = 256;
const PRELOAD_IN_FLIGHT = 1_024;
const START_MS = 60_000;
/** The preload times out if it writes fewer keys per second than this. */
const PER_SECOND_MIN = 500;

/** Writes every key once, as fast as the cluster allows. */
export function preload(generator: Generator, keys: Keys, log: Context["log"]): Promise<LoadReport> {
  log(`writing ${keys.count} keys`);
  const withinMs = START_MS + (keys.count * 1_000) / PER_SECOND_MIN;
  return generator.preload({ what: "put", keys, valueBytes: VALUE_BYTES, inFlight: PRELOAD_IN_FLIGHT, withinMs });
}

/** Measures a closed loop of puts. */
export async function measurePuts(
  generator: Generator,
  load: Pick<Load, "keys" | "seed" | "warmUpMs" | "measureMs">,
): Promise<Pick<Sample, "metrics" | "errors">> {
  const pace = { kind: "closed", inFlight: IN_FLIGHT } as const;
  const [report] = await generator.run({ operation: "put", pace, valueBytes: VALUE_BYTES, ...load });
  return { metrics: reportToMetrics(report), errors: report.errors };
}
