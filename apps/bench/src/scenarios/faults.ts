import { setTimeout as sleep } from "node:timers/promises";
import { Network } from "@quorate/harness/network";
import { getNodeByName, type StoreCluster, type StoreNode } from "../clusters/cluster.ts";
import { startStore } from "../clusters/start.ts";
import { driverOptions } from "../generators/driver.ts";
import { startGenerator } from "../generators/generator.ts";
import { type Load, type LoadReport, VALUE_BYTES } from "../generators/load.ts";
import type { Measurement } from "../samples/sample.ts";
import { countErrors } from "../samples/statistics.ts";
import type { Suite } from "../suite.ts";
import type { System } from "../systems.ts";

interface Fault {
  readonly inject?: (victim: StoreNode, proxies: Network) => void | Promise<void>;
  readonly heal?: (victim: StoreNode, proxies: Network) => void;
}

/** The faults injected into one node while clients use the others. `calm` is the fault-free baseline. */
const faults: Readonly<Record<string, Fault>> = {
  calm: {},
  pause: { inject: (victim) => victim.pause(), heal: (victim) => victim.resume() },
  isolate: { inject: ({ name }, proxies) => proxies.isolate(name), heal: (_, proxies) => proxies.heal() },
  kill: { inject: (victim) => victim.kill() },
};

/** Sequential clients at each live node. */
const CLIENTS = 4;
const KEYS = 1_000;
/** Warms up the new cluster, so that the baseline is not penalized for running first. */
const FIRST_LOAD_MS = 4_000;
const WARM_UP_MS = 1_000;
const MEASURE_MS = 5_000;
/** How far into the measurement the fault begins. */
const BEFORE_MS = 1_500;
const HEAL_MS = 2_000;

/** Pauses, isolates or kills one of three nodes (in etcd, the leader) while clients put to the other two. */
export const faultsSuite: Suite = {
  cells: [{ id: "faults", title: "one of three nodes paused, isolated or killed: longest waits at the other nodes" }],
  supports: ["quorate", "etcd"],
  timing: () => ({ jitWarmUpMs: 0 }),
  deploy: async ({ system }) => ({ measure: (_cell, { seed }) => measureFaults(system, seed) }),
};

async function measureFaults(system: System, repetition: number): Promise<Measurement> {
  using proxies = new Network();
  await using cluster = await startStore(system, { proxies });
  const metrics: Record<string, number> = {};
  const errors: Record<string, number> = {};
  await runLoadWithFault(system, cluster, await pickVictim(cluster, repetition), repetition, FIRST_LOAD_MS);
  for (const [fault, { inject, heal }] of Object.entries(faults)) {
    const victim = await pickVictim(cluster, repetition);
    const act = async (): Promise<void> => await inject?.(victim, proxies);
    const report = await runLoadWithFault(system, cluster, victim, repetition, MEASURE_MS, act);
    metrics[`${fault}GapMs`] = report.longestGapMs;
    metrics[`${fault}SilenceMs`] = report.longestSilenceMs ?? Number.NaN;
    if (fault !== "calm")
      metrics[`${fault}ExcessGapMs`] = Math.max(0, report.longestGapMs - (metrics["calmGapMs"] ?? 0));
    metrics[`${fault}PerSecond`] = report.operations / report.seconds;
    metrics[`${fault}Failed`] = countErrors(report.errors);
    for (const [label, count] of Object.entries(report.errors)) errors[`${fault}: ${label}`] = count;
    heal?.(victim, proxies);
    if (heal !== undefined) await sleep(HEAL_MS);
  }
  return { metrics, errors };
}

/** The leader if there is one; otherwise a different node in each repetition. */
async function pickVictim(cluster: StoreCluster, repetition: number): Promise<StoreNode> {
  if (cluster.system === "etcd") return await cluster.leader();
  return getNodeByName(cluster, `n${(repetition % cluster.nodes.length) + 1}`);
}

async function runLoadWithFault(
  system: System,
  cluster: StoreCluster,
  victim: StoreNode,
  seed: number,
  measureMs: number,
  act: () => Promise<void> = async () => undefined,
): Promise<LoadReport> {
  const live = cluster.nodes.filter((node) => node !== victim);
  const drivers = live.map((node) => driverOptions(system, "session", [...new Set([node, ...cluster.nodes])]));
  await using generator = await startGenerator(drivers);
  const load: Load = {
    operation: "put",
    pace: { kind: "closed", inFlight: CLIENTS * live.length },
    keys: { prefix: "faults", count: KEYS },
    valueBytes: VALUE_BYTES,
    seed,
    warmUpMs: WARM_UP_MS,
    measureMs,
  };
  const [[report]] = await Promise.all([generator.run(load), sleep(WARM_UP_MS + BEFORE_MS).then(act)]);
  return report;
}
