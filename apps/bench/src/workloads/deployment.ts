import { extname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createMemoryProbe } from "@quorate/harness";
import { leaderFirst, pidsOf, type StoreCluster } from "../clusters/cluster.ts";
import { DistantNetwork } from "../clusters/distant-network.ts";
import type { QuorateOptions } from "../clusters/quorate.ts";
import { startStore } from "../clusters/start.ts";
import { measureUsage } from "../clusters/usage.ts";
import { driverOptions } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import { VALUE_BYTES } from "../generators/load.ts";
import { reportToMetrics } from "../generators/recorder.ts";
import { buildExampleClient, buildStockClient, runStockLoad } from "../generators/stock.ts";
import type { DeployContext, Deployment } from "../suite.ts";
import { RECORD_TTL_MS, type Workload } from "./workload.ts";

/** The kind of cluster that a suite needs. */
export interface Environment extends Pick<QuorateOptions, "members" | "hasWitness" | "machine" | "env"> {
  /** The delay of a round trip between two nodes. */
  readonly roundTripMs?: number;
  /** Whether idempotency records expire after {@link RECORD_TTL_MS}. */
  readonly expiresRecords?: boolean;
  /** The memory for which the nodes size their caches and buffers. Default: that of the machine. */
  readonly memoryLimitMiB?: number;
}

const goClients: Partial<Record<Workload["client"], () => Promise<string>>> = {
  "grpc-go": buildStockClient,
  "go-example": buildExampleClient,
};

const nodeRanges = { "all nodes": [0], "the first node": [0, 1], "the second node": [1, 2] };

/** Starts a key-value store. The generator and the keys of a workload are created on its first run. */
export async function deployStore(
  context: DeployContext,
  environment: Environment = {},
): Promise<Deployment<Workload> & { readonly cluster: StoreCluster }> {
  const { system, onClose } = context;
  const cluster = await startCluster(context, environment);
  const markers = environment.expiresRecords === true ? { markerTtlSeconds: RECORD_TTL_MS / 1_000 } : {};
  const generators = new Map<string, Promise<Generator>>();
  const preloads = new Map<string, Promise<unknown>>();
  return {
    cluster,
    async measure(workload, { warmUpMs, seed, callersMin = 1, ...run }) {
      const { id, client, through, operation, prefix = id, valueBytes = VALUE_BYTES, timeFactor = 1 } = workload;
      const nodes = (await leaderFirst(cluster)).slice(...nodeRanges[through]);
      const stockClient = await goClients[client]?.();
      // The Go client only measures; grpc-js preloads its keys with the same calls.
      const kind = client === "grpc-go" || client === "go-example" ? "grpc-js" : client;
      const drivers = nodes.map((node) => ({ ...driverOptions(system, kind, [node]), ...markers }));
      const generator = await generators.getOrInsertComputed(JSON.stringify(drivers), async () => {
        const started = await startGenerator(drivers);
        onClose(() => started.close());
        return started;
      });
      const keys = { prefix, count: workload.keys };
      const what = operation === "modify" || operation === "hot" ? "prepare" : "put";
      await preloads.getOrInsertComputed(`${what} ${prefix}`, () => generator.preload(keys, valueBytes, what));
      // Concurrent lists of a whole prefix could exhaust the memory of the nodes.
      const callers = operation === "all" ? workload.callers : Math.max(callersMin, workload.callers);
      const pace = { kind: "closed", inFlight: callers } as const;
      const load = { ...workload, keys, pace, valueBytes, seed, warmUpMs, measureMs: timeFactor * run.measureMs };
      const running = stockClient === undefined ? generator.run(load) : runStockLoad(stockClient, system, nodes, load);
      // The servers are sampled for as long as the generator counts operations.
      const windowEnd: Promise<unknown> = load.lastMs === undefined ? sleep(warmUpMs + load.measureMs) : running;
      const sampling = sleep(warmUpMs).then(() => measureUsage(pidsOf(cluster), cluster, () => windowEnd));
      const [[report], usage] = await Promise.all([running, sampling]);
      const metrics = reportToMetrics(report);
      return { metrics: { ...metrics, ...usage.per(metrics.perSecond * usage.seconds) }, errors: report.errors };
    },
  };
}

async function startCluster({ system, onClose }: DeployContext, environment: Environment): Promise<StoreCluster> {
  const { roundTripMs = 0, expiresRecords = false, memoryLimitMiB, ...options } = environment;
  const proxies = roundTripMs > 0 ? new DistantNetwork(() => roundTripMs) : undefined;
  onClose(() => proxies?.[Symbol.dispose]());
  const hook = new URL(`./short-record-ttl${extname(import.meta.url)}`, import.meta.url);
  const preloads = [
    ...(expiresRecords ? [`--import=${hook.href}`] : []),
    ...(memoryLimitMiB === undefined ? [] : [createMemoryProbe(memoryLimitMiB).env["NODE_OPTIONS"]]),
  ];
  const env = preloads.length > 0 ? { NODE_OPTIONS: [process.env["NODE_OPTIONS"], ...preloads].join(" ") } : {};
  const cluster = await startStore(system, {
    ...options,
    env: { ...options.env, ...env },
    ...(proxies && { proxies }),
  });
  onClose(() => cluster.close());
  return cluster;
}
