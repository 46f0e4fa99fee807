import { extname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Network } from "@quorate/harness/network";
import type { StoreCluster } from "../clusters/cluster.ts";
import { measureUsage, type Usage } from "../clusters/counters.ts";
import { startEtcd } from "../clusters/etcd.ts";
import { startGateways } from "../clusters/gateways.ts";
import { startQuorate } from "../clusters/quorate.ts";
import type { DriverOptions } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import type { Keys } from "../generators/load.ts";
import type { Sample } from "../samples/sample.ts";
import { VALUE_BYTES } from "../workloads/cell.ts";
import { reportToMetrics, usagePerOperation } from "../workloads/contenders.ts";
import type { ComparedSystem } from "./systems.ts";
import { type Environment, RECORD_TTL_MS, ROUND_TRIP_MS, type Workload } from "./workloads.ts";

/** The durations of one measurement, and the seed of its choice of keys. */
export interface Run {
  readonly warmUpMs: number;
  readonly measureMs: number;
  readonly seed: number;
}

/** A fresh three-node cluster of one system, with its load generators. */
export interface Deployment<Cell = Workload> {
  /** Preloads the workload's keys if this is its first run. */
  measure(workload: Cell, run: Run): Promise<Pick<Sample, "metrics" | "errors">>;
  /** May be called more than once. */
  close(): Promise<void>;
}

const PRELOAD = { what: "put", valueBytes: VALUE_BYTES, inFlight: 128, withinMs: 120_000 } as const;

export async function deploy(system: ComparedSystem, environment: Environment): Promise<Deployment> {
  const proxies = environment === "distant" ? new Network() : undefined;
  const cluster = await startCluster(system, environment, proxies).catch((error: unknown) => {
    proxies?.[Symbol.dispose]();
    throw error;
  });
  for (const one of cluster.nodes) {
    for (const other of cluster.nodes) proxies?.delay(one.name, other.name, ROUND_TRIP_MS / 2);
  }
  const generators = new Map<string, Generator>();
  const preloaded = new Set<string>();
  return {
    async measure({ id, operation, callers, clients, firstNode = 0, keys: count }, run) {
      const range = [firstNode, firstNode + clients] as const;
      const generator =
        generators.get(range.join()) ??
        (await startGenerator((await driversFor(system, environment, cluster)).slice(...range)));
      generators.set(range.join(), generator);
      const keys: Keys = { prefix: id, count };
      if (!preloaded.has(id)) await generator.preload({ ...PRELOAD, keys });
      preloaded.add(id);
      const [[report], usage] = await Promise.all([
        generator.run({
          ...run,
          operation,
          keys,
          pace: { kind: "closed", inFlight: callers },
          valueBytes: VALUE_BYTES,
        }),
        sleep(run.warmUpMs).then(() => measureUsage(cluster, () => sleep(run.measureMs))),
      ]);
      const metrics = reportToMetrics(report);
      const counts = cluster.system === "quorate" ? countsPerOperation(usage, metrics.perSecond) : {};
      return {
        metrics: { ...metrics, ...usagePerOperation(usage, metrics.perSecond), ...counts },
        errors: report.errors,
      };
    },
    async close() {
      await Promise.all([...generators.values()].map((generator) => generator.close()));
      await cluster.close();
      proxies?.[Symbol.dispose]();
    },
  };
}

function startCluster(
  { build, gatewayScript }: ComparedSystem,
  environment: Environment,
  proxies: Network | undefined,
): Promise<StoreCluster> {
  const options = { members: 3, ...(proxies && { proxies }) };
  if (gatewayScript !== undefined) return startGateways(gatewayScript, options);
  if (build === undefined) return startEtcd(options);
  const hook = new URL(`./short-record-ttl${extname(import.meta.url)}`, import.meta.url);
  const nodeOptions = `${process.env["NODE_OPTIONS"] ?? ""} --import=${hook.href}`;
  const env = environment === "expiring" ? { NODE_OPTIONS: nodeOptions } : {};
  return startQuorate({ ...options, machine: "none", script: build.script, env });
}

/** One client per node. The leader's is first, so that etcd's results through one node do not depend on an election. */
async function driversFor(
  { build }: ComparedSystem,
  environment: Environment,
  cluster: StoreCluster,
): Promise<readonly DriverOptions[]> {
  const leader = await cluster.leader();
  const client: Omit<DriverOptions, "endpoints"> =
    build === undefined
      ? { kind: "etcd3", ...(environment === "expiring" && { markerTtlSeconds: RECORD_TTL_MS / 1_000 }) }
      : { kind: "clients", clientModule: build.clientModule };
  const nodes = [leader, ...cluster.nodes.filter((node) => node !== leader)];
  return nodes.map(({ endpoint }) => ({ ...client, endpoints: [endpoint] }));
}

/** The counts that only quorate reports, for an average node. */
export function countsPerOperation({ increaseOf, seconds }: Usage, perSecond: number): Sample["metrics"] {
  if (perSecond === 0) return {};
  const perOperation = (metric: string): number => increaseOf(metric) / seconds / perSecond;
  return {
    frames: perOperation("quorate_network_frame_messages_count"),
    messages: perOperation("quorate_network_frame_messages_sum"),
    addedKeys: perOperation("quorate_store_keys") - perOperation("quorate_store_tombstones"),
  };
}
