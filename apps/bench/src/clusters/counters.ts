import type { StoreCluster } from "./cluster.ts";

const SCRAPE_MS = 5_000;

/**
 * Sums the replication work in Prometheus text. `rounds` counts etcd's Raft proposals, or the Paxos requests that
 * quorate answered after a disk sync, one per key and phase.
 */
export function parseReplicationWork(text: string, system: StoreCluster["system"]): Readonly<Record<string, number>> {
  const total = (metric: string): number => sumSeries(text, `${system}_${metric}`);
  if (system === "etcd") {
    return {
      rounds: total("server_proposals_committed_total"),
      syncs: total("disk_wal_fsync_duration_seconds_count") + total("disk_backend_commit_duration_seconds_count"),
    };
  }
  return {
    rounds: total("disk_batch_operations_sum"),
    syncs: total("disk_batch_operations_count"),
    frames: total("network_frame_messages_count"),
    messages: total("network_frame_messages_sum"),
    addedKeys: total("store_keys") - total("store_tombstones"),
  };
}

/** The sum of a metric over all nodes and labels. Throws if no node reports it. */
export async function scrapeMetricTotal(cluster: Pick<StoreCluster, "nodes">, metric: string): Promise<number> {
  const text = await scrapeMetrics(cluster);
  if (!text.includes(`# TYPE ${metric} `)) throw new Error(`the nodes do not report ${metric}`);
  return sumSeries(text, `${metric}(?:\\{.*\\})?`);
}

/** The concatenated metrics of all nodes. */
export async function scrapeMetrics({ nodes }: Pick<StoreCluster, "nodes">): Promise<string> {
  const pages = nodes.map(async ({ metricsUrl }) => {
    const response = await fetch(metricsUrl, { signal: AbortSignal.timeout(SCRAPE_MS) });
    if (!response.ok) throw new Error(`${metricsUrl} returned status ${response.status}`);
    return await response.text();
  });
  return (await Promise.all(pages)).join("\n");
}

/** Sums the values of the series whose name and labels match a regular expression. */
function sumSeries(text: string, pattern: string): number {
  const samples = text.matchAll(new RegExp(`^${pattern} (\\S+)$`, "gm"));
  return [...samples].reduce((total, [, value]) => total + Number(value), 0);
}
