import type { StoreCluster, System } from "./cluster.ts";
import { totalCpuSeconds } from "./process.ts";

/** The numbers of successful and failed operations that a cluster's nodes have counted since they started. */
export interface RequestCounts {
  readonly succeeded: number;
  readonly failed: number;
}

const SCRAPE_MS = 5_000;

/** Scrapes every node. h2load sees only the HTTP status, which in gRPC is the same for success and failure. */
export async function scrapeRequestCounts(cluster: StoreCluster): Promise<RequestCounts> {
  return parseRequestCounts((await scrapeMetrics(cluster)).join("\n"), cluster.system);
}

/** The replication work of a node since it started. */
export interface ReplicationWork {
  /**
   * For quorate, the Paxos requests that the node answered after a disk sync, one per key and phase. For etcd, Raft
   * proposals.
   */
  readonly rounds: number;
  readonly syncs: number;
}

/** The resources that a cluster used during a task: CPU time in total, and the work of an average node. */
export interface Usage extends ReplicationWork {
  readonly cpuSeconds: number;
  readonly seconds: number;
  /** The increase of a metric without labels at an average node. */
  readonly increaseOf: (metric: string) => number;
}

/** Runs a task and measures the cluster's resource usage meanwhile. */
export async function measureUsage<Result>(
  cluster: StoreCluster,
  task: () => Promise<Result>,
): Promise<Usage & { readonly result: Result }> {
  const pids = [...cluster.nodes.map(({ pid }) => pid), ...(cluster.gatewayPids ?? [])];
  const before = (await scrapeMetrics(cluster)).join("\n");
  const [cpuBefore, startedAt] = [await totalCpuSeconds(pids), performance.now()];
  const result = await task();
  const seconds = (performance.now() - startedAt) / 1_000;
  const cpuSeconds = (await totalCpuSeconds(pids)) - cpuBefore;
  const after = (await scrapeMetrics(cluster)).join("\n");
  const meanIncrease = (parse: (text: string) => number): number =>
    (parse(after) - parse(before)) / cluster.nodes.length;
  return {
    result,
    rounds: meanIncrease((text) => parseReplicationWork(text, cluster.system).rounds),
    syncs: meanIncrease((text) => parseReplicationWork(text, cluster.system).syncs),
    increaseOf: (metric) => meanIncrease((text) => sumSeries(text, metric)),
    cpuSeconds,
    seconds,
  };
}

/** Extracts a node's replication rounds and disk syncs from its Prometheus metrics. */
export function parseReplicationWork(text: string, system: System): ReplicationWork {
  const sumMetrics = (names: string): number => sumSeries(text, `(?:${names})`);
  return { rounds: sumMetrics(workMetrics[system].rounds), syncs: sumMetrics(workMetrics[system].syncs) };
}

const workMetrics: Readonly<Record<System, Readonly<Record<keyof ReplicationWork, string>>>> = {
  quorate: { rounds: "quorate_disk_batch_operations_sum", syncs: "quorate_disk_batch_operations_count" },
  etcd: {
    rounds: "etcd_server_proposals_committed_total",
    syncs: "etcd_disk_wal_fsync_duration_seconds_count|etcd_disk_backend_commit_duration_seconds_count",
  },
};

/** The sum of a metric over all nodes and labels. Throws if no node reports it. */
export async function scrapeMetricTotal(cluster: StoreCluster, metric: string): Promise<number> {
  const text = (await scrapeMetrics(cluster)).join("\n");
  if (!text.includes(`# TYPE ${metric} `)) throw new Error(`the nodes do not report ${metric}`);
  return sumSeries(text, `${metric}(?:\\{.*\\})?`);
}

/** Sums the values of the series whose name and labels match a regular expression. */
function sumSeries(text: string, pattern: string): number {
  const samples = text.matchAll(new RegExp(`^${pattern} (\\S+)$`, "gm"));
  return [...samples].reduce((total, [, value]) => total + Number(value), 0);
}

function scrapeMetrics({ nodes }: StoreCluster): Promise<string[]> {
  return Promise.all(
    nodes.map(async ({ metricsUrl }) => {
      const response = await fetch(metricsUrl, { signal: AbortSignal.timeout(SCRAPE_MS) });
      if (!response.ok) throw new Error(`${metricsUrl} returned status ${response.status}`);
      return await response.text();
    }),
  );
}

/** Extracts the operation counts from Prometheus text. */
export function parseRequestCounts(page: string, system: System): RequestCounts {
  const { line, isSuccess } = lines[system];
  let [succeeded, failed] = [0, 0];
  for (const [, labels = "", value] of page.matchAll(line)) {
    if (isSuccess(labels)) succeeded += Number(value);
    else failed += Number(value);
  }
  return { succeeded, failed };
}

const lines: Readonly<Record<System, { readonly line: RegExp; readonly isSuccess: (labels: string) => boolean }>> = {
  quorate: {
    line: /^quorate_proposer_requests_total\{([^}]*)\} (\S+)$/gm,
    isSuccess: (labels) => labels.includes('outcome="applied"'),
  },
  etcd: {
    line: /^grpc_server_handled_total\{([^}]*grpc_service="etcdserverpb\.KV"[^}]*)\} (\S+)$/gm,
    isSuccess: (labels) => labels.includes('grpc_code="OK"'),
  },
};
