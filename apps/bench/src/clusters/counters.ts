import type { StoreCluster, System } from "./cluster.ts";

/** The numbers of successful and failed operations that a cluster's nodes have counted since they started. */
export interface RequestCounts {
  readonly succeeded: number;
  readonly failed: number;
}

const SCRAPE_MS = 5_000;

/** Scrapes every node. h2load sees only the HTTP status, which in gRPC is the same for success and failure. */
export async function scrapeRequestCounts(cluster: StoreCluster): Promise<RequestCounts> {
  const pages = (await scrape(cluster)).map((page) => parseRequestCounts(page, cluster.system));
  return pages.reduce((one, other) => ({
    succeeded: one.succeeded + other.succeeded,
    failed: one.failed + other.failed,
  }));
}

/** The replication work of a node since it started. */
export interface ReplicationWork {
  /** In quorate, the Paxos requests that it answered after a sync, one per key and phase. In etcd, Raft proposals. */
  readonly rounds: number;
  readonly syncs: number;
}

/** Scrapes every node and returns the mean work per node. */
export async function scrapeReplicationWork(cluster: StoreCluster): Promise<ReplicationWork> {
  const pages = await scrape(cluster);
  const { rounds, syncs } = parseReplicationWork(pages.join("\n"), cluster.system);
  return { rounds: rounds / pages.length, syncs: syncs / pages.length };
}

/** Sums the work that Prometheus text reports. */
export function parseReplicationWork(text: string, system: System): ReplicationWork {
  const sum = (names: string): number =>
    [...text.matchAll(new RegExp(`^(?:${names}) (\\S+)$`, "gm"))].reduce(
      (total, [, value]) => total + Number(value),
      0,
    );
  return { rounds: sum(workMetrics[system].rounds), syncs: sum(workMetrics[system].syncs) };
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
  const text = (await scrape(cluster)).join("\n");
  if (!text.includes(`# TYPE ${metric} `)) throw new Error(`the nodes do not report ${metric}`);
  const lines = text.matchAll(new RegExp(`^${metric}(?:\\{.*\\})? (\\S+)$`, "gm"));
  return [...lines].reduce((total, [, value]) => total + Number(value), 0);
}

function scrape({ nodes }: StoreCluster): Promise<string[]> {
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
