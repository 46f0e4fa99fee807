import { setTimeout as sleep } from "node:timers/promises";
import { Network } from "@quorate/harness/network";
import type { StoreCluster, System } from "../clusters/cluster.ts";
import { startEtcd } from "../clusters/etcd.ts";
import { startQuorate } from "../clusters/quorate.ts";
import { startGenerator } from "../generators/generator.ts";
import type { Load } from "../generators/load.ts";
import { decodeLatencies } from "../generators/recorder.ts";
import type { Sample } from "../samples/sample.ts";
import { type Cell, installedSystems, recordInterleaved, VALUE_BYTES } from "../workloads/cell.ts";

/** The regions of the CASPaxos paper: West US 2, West Central US, Southeast Asia. Each has one node, in this order. */
export const regions = ["W2", "WC", "SEA"] as const;

type Region = (typeof regions)[number];

/** Round trips between regions in ms, as the paper measured them. */
const roundTrips: readonly (readonly [one: Region, other: Region, ms: number])[] = [
  ["W2", "WC", 21.8],
  ["W2", "SEA", 169],
  ["WC", "SEA", 189.2],
];

export const wideAreaId = "wide-area";

/** The round trip from a region to the nearest other one, in ms. */
export function nearestRoundTripMs(region: Region): number {
  return Math.min(...roundTrips.filter(([one, other]) => one === region || other === region).map(([, , ms]) => ms));
}

const SETTLE_MS = 5_000;
const WARM_UP_MS = 5_000;
const MEASURE_MS = 20_000;

/** One node and one client in each of three distant regions. Each client repeatedly modifies its own key. */
export function wideAreaCell(): Cell {
  return {
    id: wideAreaId,
    title: "read-modify-write from each of three regions, with round-trip times of 21.8, 169 and 189.2 ms",
    run: (context) =>
      recordInterleaved(context, installedSystems(context), (system, repetition) =>
        measureSample(system, repetition, context.log),
      ),
  };
}

async function measureSample(system: System, repetition: number, log: (line: string) => void): Promise<Sample> {
  using proxies = new Network();
  const options = { members: regions.length, proxies };
  await using cluster = await (system === "quorate" ? startQuorate(options) : startEtcd(options));
  applyRegionDelays(cluster, proxies);
  await sleep(SETTLE_MS);
  if (system === "etcd") log(`etcd's leader is in ${await findLeaderRegion(cluster)}`);
  const results = await Promise.all(regions.map((region, index) => measureRegion(region, cluster, index)));
  return {
    contender: system,
    repetition,
    metrics: Object.assign({}, ...results.map(({ metrics }) => metrics)) as Record<string, number>,
    errors: Object.assign({}, ...results.map(({ errors }) => errors)) as Record<string, number>,
  };
}

function applyRegionDelays({ nodes }: StoreCluster, proxies: Network): void {
  const nodeNameInRegion = (region: Region): string => nodes[regions.indexOf(region)]?.name ?? "";
  for (const [one, other, ms] of roundTrips) proxies.delay(nodeNameInRegion(one), nodeNameInRegion(other), ms / 2);
}

async function findLeaderRegion(cluster: StoreCluster): Promise<Region | undefined> {
  const { name } = await cluster.leader();
  return regions[cluster.nodes.findIndex((node) => node.name === name)];
}

async function measureRegion(
  region: Region,
  { nodes, system }: StoreCluster,
  index: number,
): Promise<Pick<Sample, "metrics" | "errors">> {
  const endpoint = nodes[index]?.endpoint;
  if (endpoint === undefined) throw new Error(`region ${region} has no node`);
  await using generator = await startGenerator([
    { kind: system === "quorate" ? "session" : "etcd", endpoints: [endpoint] },
  ]);
  const load: Load = {
    operation: "modify",
    pace: { kind: "closed", inFlight: 1 },
    keys: { prefix: `in-${region}`, count: 1 },
    valueBytes: VALUE_BYTES,
    seed: index,
    warmUpMs: WARM_UP_MS,
    measureMs: MEASURE_MS,
  };
  const [report] = await generator.run(load);
  const { p50Ms, p99Ms } = decodeLatencies(report);
  const metrics = {
    [`${region}P50Ms`]: p50Ms,
    [`${region}P99Ms`]: p99Ms,
    [`${region}Operations`]: report.operations,
  };
  const errors = Object.entries(report.errors).map(([label, count]) => [`${region}: ${label}`, count] as const);
  return { metrics, errors: Object.fromEntries(errors) };
}
