import { setTimeout as sleep } from "node:timers/promises";
import { Network } from "@quorate/harness/network";
import { unreachable } from "../unreachable.ts";
import { getNodeByName, type StoreCluster, type StoreNode, type System } from "../clusters/cluster.ts";
import { startEtcd } from "../clusters/etcd.ts";
import { startQuorate } from "../clusters/quorate.ts";
import { startGenerator } from "../generators/generator.ts";
import type { Load, LoadReport } from "../generators/load.ts";
import type { Sample } from "../samples/sample.ts";
import { type Cell, installedSystems, recordInterleaved, VALUE_BYTES } from "../workloads/cell.ts";
import { countErrors } from "../samples/statistics.ts";

/** The faults injected into one node while clients use the others. `calm` is the fault-free baseline. */
export const faults = ["calm", "pause", "isolate", "kill"] as const;

type Fault = (typeof faults)[number];

export const faultsId = "faults";

const MEMBERS = 3;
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
export function faultsCell(): Cell {
  return {
    id: faultsId,
    title: "one of three nodes paused, isolated or killed: longest client pauses at the other nodes",
    run: (context) => recordInterleaved(context, installedSystems(context), measureSample),
  };
}

async function measureSample(system: System, repetition: number): Promise<Sample> {
  using proxies = new Network();
  const options = { members: MEMBERS, proxies };
  await using cluster = await (system === "quorate" ? startQuorate(options) : startEtcd(options));
  const metrics: Record<string, number> = {};
  const errors: Record<string, number> = {};
  await runLoadWithFault(cluster, await pickVictim(cluster, repetition), repetition, FIRST_LOAD_MS);
  for (const fault of faults) {
    const victim = await pickVictim(cluster, repetition);
    const report = await runLoadWithFault(cluster, victim, repetition, MEASURE_MS, () =>
      injectFault(fault, victim, proxies),
    );
    metrics[`${fault}GapMs`] = report.longestGapMs;
    metrics[`${fault}SilenceMs`] = report.longestSilenceMs;
    metrics[`${fault}PerSecond`] = report.operations / report.seconds;
    metrics[`${fault}Failed`] = countErrors(report.errors);
    for (const [label, count] of Object.entries(report.errors)) errors[`${fault}: ${label}`] = count;
    await healFault(fault, victim, proxies);
  }
  return { contender: system, repetition, metrics, errors };
}

/** The leader if there is one; otherwise a different node in each repetition. */
async function pickVictim(cluster: StoreCluster, repetition: number): Promise<StoreNode> {
  if (cluster.system === "etcd") return await cluster.leader();
  return getNodeByName(cluster, `n${(repetition % MEMBERS) + 1}`);
}

async function runLoadWithFault(
  cluster: StoreCluster,
  victim: StoreNode,
  seed: number,
  measureMs: number,
  act: () => Promise<void> = async () => undefined,
): Promise<LoadReport> {
  const live = cluster.nodes.filter((node) => node !== victim);
  const kind = cluster.system === "quorate" ? "session" : "etcd";
  const drivers = live.map(({ endpoint }) => {
    const others = cluster.nodes.map((node) => node.endpoint).filter((other) => other !== endpoint);
    return { kind, endpoints: [endpoint, ...others] } as const;
  });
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

async function injectFault(fault: Fault, victim: StoreNode, proxies: Network): Promise<void> {
  switch (fault) {
    case "calm":
      return;
    case "pause":
      return victim.pause();
    case "isolate":
      return proxies.isolate(victim.name);
    case "kill":
      return await victim.kill();
    default:
      return unreachable(fault);
  }
}

async function healFault(fault: Fault, victim: StoreNode, proxies: Network): Promise<void> {
  if (fault === "pause") victim.resume();
  if (fault === "isolate") proxies.heal();
  if (fault === "pause" || fault === "isolate") await sleep(HEAL_MS);
}
