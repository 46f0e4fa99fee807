import { setTimeout as sleep } from "node:timers/promises";
import type { Client, Progress } from "@quorate/client";
import { withTimeout } from "@quorate/harness/wait";
import type { StoreNode } from "../clusters/cluster.ts";
import { driverOptions } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import { type LoadReport, VALUE_BYTES } from "../generators/load.ts";
import { sumErrors } from "../samples/statistics.ts";
import type { Log, Suite } from "../suite.ts";
import { deployWithClients } from "./clients.ts";

const PER_SECOND = 2_000;
const WARM_UP_MS = 3_000;
/** How long the load is measured before and after the change. */
const BASELINE_MS = 15_000;
const CHANGE_MS = 900_000;

/** Adds a fourth member to a cluster with `count` keys while clients put at a fixed rate. */
export function changeSuite(count: number): Suite {
  return {
    cells: [{ id: `change/${count}`, title: `add a fourth member with ${count} keys, at ${PER_SECOND} puts/s` }],
    supports: ["quorate"],
    timing: () => ({ jitWarmUpMs: 0, warmUpMs: WARM_UP_MS, measureMs: CHANGE_MS + 2 * BASELINE_MS }),
    deploy: async (context) => ({
      async measure(_cell, run) {
        const { cluster, clients } = await deployWithClients(context);
        await using generator = await startGenerator([driverOptions(context.system, "session", cluster.nodes)]);
        const keys = { prefix: "change", count };
        await generator.preload(keys, VALUE_BYTES);
        const pace = { kind: "paced", perSecond: PER_SECOND } as const;
        const newNode = await cluster.startStandby("n4");
        const [reports, { copyMs, totalMs }] = await Promise.all([
          generator.run({ ...run, operation: "put", pace, keys, valueBytes: VALUE_BYTES }),
          addMemberUnderLoad(generator, clients[0], newNode, context.log),
        ]);
        const copied = { copyPerSecond: (count * 1_000) / copyMs, copyMs, changeMs: totalMs };
        return { metrics: { ...copied, ...metricsByPhase(reports) }, errors: sumErrors(reports) };
      },
    }),
  };
}

async function addMemberUnderLoad(generator: Generator, client: Client, newNode: StoreNode, log: Log) {
  await sleep(WARM_UP_MS + BASELINE_MS);
  generator.startInterval();
  const times = await addMember(client, newNode, log);
  generator.startInterval();
  await sleep(BASELINE_MS);
  generator.stop();
  return times;
}

/** The copy time lasts from the first progress report of the catch-up phase to the first of the next phase. */
async function addMember(client: Client, { name, endpoint }: StoreNode, log: Log) {
  const startedAt = performance.now();
  const seenAt = new Map<Progress["phase"], number>();
  const onProgress = ({ phase, keysDone, keysTotal }: Progress): void => {
    if (!seenAt.has(phase)) log(`${phase} (${keysDone} of ${keysTotal} keys)`);
    seenAt.set(phase, seenAt.get(phase) ?? performance.now());
  };
  const change = client.addMember(name, endpoint, { onProgress, timeoutMs: CHANGE_MS });
  await withTimeout("the membership change", CHANGE_MS, change);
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
    const { p50Ms, p99Ms, maxMs } = report.latencies;
    return [
      [`${name}P50Ms`, p50Ms],
      [`${name}P99Ms`, p99Ms],
      [`${name}MaxMs`, maxMs],
      [`${name}PerSecond`, report.operations / report.seconds],
    ];
  });
  return Object.fromEntries(entries);
}
