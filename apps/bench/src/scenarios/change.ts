import { setTimeout as sleep } from "node:timers/promises";
import { connect, type Progress } from "@quorate/client";
import { withTimeout } from "@quorate/harness/wait";
import type { StoreNode } from "../clusters/cluster.ts";
import { type QuorateCluster, startQuorate } from "../clusters/quorate.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import type { Load, LoadReport } from "../generators/load.ts";
import { decodeLatencies } from "../generators/recorder.ts";
import type { Sample } from "../samples/sample.ts";
import { sumErrors } from "../samples/statistics.ts";
import { endpointsOf } from "../workloads/testbed.ts";
import { type Cell, VALUE_BYTES, type Context } from "../workloads/cell.ts";
import { preload } from "./puts.ts";

/** The key counts to measure. */
export const changedKeys: readonly number[] = [10_000, 1_000_000];

export function changeCellId(keys: number): string {
  return `change/${keys}`;
}

const MEMBERS = 3;
const PER_SECOND = 2_000;
const WARM_UP_MS = 3_000;
/** How long the load is measured before and after the change. */
const BASELINE_MS = 15_000;
const CHANGE_MS = 900_000;

/** Adds a fourth member to a cluster with `count` keys while clients put at a fixed rate. */
export function changeCell(count: number): Cell {
  return {
    id: changeCellId(count),
    title: `add a fourth member with ${count} keys of ${VALUE_BYTES} B, at ${PER_SECOND} puts/s`,
    async run({ repetitions, record, log }) {
      for (let repetition = 1; repetition <= repetitions; repetition++) {
        record(await measureSample(count, repetition, log));
      }
    },
  };
}

async function measureSample(count: number, repetition: number, log: Context["log"]): Promise<Sample> {
  await using cluster = await startQuorate({ members: MEMBERS });
  await using generator = await startGenerator([{ kind: "session", endpoints: endpointsOf(cluster) }]);
  const keys = { prefix: "change", count };
  await preload(generator, keys, log);
  const load: Load = {
    operation: "put",
    pace: { kind: "paced", perSecond: PER_SECOND },
    keys,
    valueBytes: VALUE_BYTES,
    seed: repetition,
    warmUpMs: WARM_UP_MS,
    measureMs: CHANGE_MS + 2 * BASELINE_MS,
  };
  const newNode = await cluster.startStandby(`n${MEMBERS + 1}`);
  const [reports, { copyMs, totalMs }] = await Promise.all([
    generator.run(load),
    addMemberUnderLoad(generator, cluster, newNode, log),
  ]);
  const copied = { copyPerSecond: (count * 1_000) / copyMs, copyMs, changeMs: totalMs };
  return {
    contender: "quorate",
    repetition,
    metrics: { ...copied, ...metricsByPhase(reports) },
    errors: sumErrors(reports),
  };
}

async function addMemberUnderLoad(
  generator: Generator,
  cluster: QuorateCluster,
  newNode: StoreNode,
  log: Context["log"],
): Promise<{ readonly copyMs: number; readonly totalMs: number }> {
  await sleep(WARM_UP_MS + BASELINE_MS);
  generator.startInterval();
  const times = await addMember(cluster, newNode, log);
  generator.startInterval();
  await sleep(BASELINE_MS);
  generator.stop();
  return times;
}

/** The copy time lasts from the first progress report of the catch-up phase to the first of the next phase. */
async function addMember(
  cluster: QuorateCluster,
  { name, endpoint }: StoreNode,
  log: Context["log"],
): Promise<{ readonly copyMs: number; readonly totalMs: number }> {
  const client = connect({ endpoints: endpointsOf(cluster) });
  const startedAt = performance.now();
  const seenAt = new Map<Progress["phase"], number>();
  const onProgress = ({ phase, keysDone, keysTotal }: Progress): void => {
    if (!seenAt.has(phase)) log(`${phase} (${keysDone} of ${keysTotal} keys)`);
    seenAt.set(phase, seenAt.get(phase) ?? performance.now());
  };
  try {
    const change = client.addMember(name, endpoint, { onProgress, timeoutMs: CHANGE_MS });
    await withTimeout("the membership change", CHANGE_MS, change);
  } finally {
    client.close();
  }
  const endedAt = performance.now();
  const copyFrom = seenAt.get("CATCH_UP");
  const copyTo = seenAt.get("COMMITTING") ?? seenAt.get("ADOPTING") ?? endedAt;
  if (copyFrom === undefined)
    throw new Error(`the membership change reported no catch-up phase, got: ${[...seenAt.keys()].join(", ")}`);
  return { copyMs: copyTo - copyFrom, totalMs: endedAt - startedAt };
}

function metricsByPhase(reports: readonly LoadReport[]): Readonly<Record<string, number>> {
  const names = ["before", "during", "after"];
  const entries = names.flatMap((name, index): [string, number][] => {
    const report = reports[index];
    if (report === undefined) throw new Error(`no load was measured ${name} the change`);
    const { p50Ms, p99Ms, maxMs } = decodeLatencies(report);
    return [
      [`${name}P50Ms`, p50Ms],
      [`${name}P99Ms`, p99Ms],
      [`${name}MaxMs`, maxMs],
      [`${name}PerSecond`, report.operations / report.seconds],
    ];
  });
  return Object.fromEntries(entries);
}
