import { setTimeout as sleep } from "node:timers/promises";
import { Network } from "@quorate/harness/network";
import type { StoreCluster } from "../clusters/cluster.ts";
import { startStore } from "../clusters/start.ts";
import { driverOptions } from "../generators/driver.ts";
import { startGenerator } from "../generators/generator.ts";
import { VALUE_BYTES } from "../generators/load.ts";
import type { Measurement } from "../samples/sample.ts";
import { sumErrors } from "../samples/statistics.ts";
import type { DeployContext, Run, Suite } from "../suite.ts";

/** The regions of the CASPaxos paper: West US 2, West Central US, Southeast Asia. Each has one node, in this order. */
export const regions = ["W2", "WC", "SEA"] as const;

type Region = (typeof regions)[number];

/** Round trips between regions in ms, as the paper measured them. */
const roundTrips: readonly (readonly [one: Region, other: Region, ms: number])[] = [
  ["W2", "WC", 21.8],
  ["W2", "SEA", 169],
  ["WC", "SEA", 189.2],
];

/** The round trip from a region to the nearest other one, in ms. */
export function nearestRoundTripMs(region: Region): number {
  return Math.min(...roundTrips.filter(([one, other]) => one === region || other === region).map(([, , ms]) => ms));
}

const SETTLE_MS = 5_000;

/** One node and one client in each of three distant regions. Each client repeatedly modifies its own key. */
export const wideAreaSuite: Suite = {
  cells: [{ id: "wide-area", title: "read-modify-write from three regions, 21.8, 169 and 189.2 ms apart" }],
  supports: ["quorate", "etcd"],
  timing: () => ({ jitWarmUpMs: 0, warmUpMs: 5_000, measureMs: 20_000 }),
  deploy: async (context) => ({ measure: (_cell, run) => measureRegions(context, run) }),
};

async function measureRegions({ system, log }: DeployContext, run: Run): Promise<Measurement> {
  using proxies = new Network();
  await using cluster = await startStore(system, { proxies, machine: "tally" });
  applyRegionDelays(cluster, proxies);
  await sleep(SETTLE_MS);
  if (system.kind === "etcd") log(`etcd's leader is in ${regions[cluster.nodes.indexOf(await cluster.leader())]}`);
  const load = { ...run, operation: "modify", pace: { kind: "closed", inFlight: 1 }, valueBytes: VALUE_BYTES } as const;
  const metrics: Record<string, number> = {};
  const reports = cluster.nodes.map(async (node, index) => {
    await using generator = await startGenerator([driverOptions(system, "session", [node])]);
    const [report] = await generator.run({ ...load, keys: { prefix: node.name, count: 1 } });
    metrics[`${regions[index]}P50Ms`] = report.latencies.p50Ms;
    metrics[`${regions[index]}P99Ms`] = report.latencies.p99Ms;
    metrics[`${regions[index]}Operations`] = report.operations;
    return report;
  });
  return { errors: sumErrors(await Promise.all(reports)), metrics };
}

function applyRegionDelays({ nodes }: StoreCluster, proxies: Network): void {
  const nodeNameInRegion = (region: Region): string => nodes[regions.indexOf(region)]?.name ?? "";
  for (const [one, other, ms] of roundTrips) proxies.delay(nodeNameInRegion(one), nodeNameInRegion(other), ms / 2);
}
