import type { MetricRegistry } from "@quorate/node/internal";
import { withTimeout } from "@quorate/primitives";
import type { Registry } from "prom-client";
import type { Gateway, GatewayMetrics } from "../gateway/api.ts";
import { timers } from "../log/timing.ts";

const gauges: readonly (readonly [name: string, field: keyof GatewayMetrics | "hasLeader", help: string])[] = [
  ["etcd_server_has_leader", "hasLeader", "Whether the gateway reaches a quorum of the cluster."],
  ["etcd_server_is_leader", "isLeader", "Whether this gateway wrote the last log entry and reaches a quorum."],
  ["etcd_server_is_learner", "isLearner", "Whether this member is a learner."],
  ["etcd_server_proposals_pending", "queuedCommands", "Writes that wait for the log."],
  ["etcd_server_proposals_committed_total", "position", "The last log entry that is known to be committed."],
  ["etcd_server_proposals_applied_total", "position", "The last applied log entry."],
  ["etcd_server_quota_backend_bytes", "quotaBytes", "The quota."],
  ["etcd_mvcc_db_total_size_in_bytes", "sizeBytes", "The size that counts against the quota."],
  ["etcd_mvcc_db_total_size_in_use_in_bytes", "sizeBytes", "The same size, because compaction frees space at once."],
  ["etcd_debugging_mvcc_current_revision", "revision", "The latest applied revision."],
  ["etcd_debugging_mvcc_compact_revision", "compactRevision", "The revision of the last compaction."],
  ["etcd_debugging_mvcc_watcher_total", "watchers", "Watches on this gateway."],
  ["quorate_etcd_leases", "leases", "Leases in the namespace."],
  ["quorate_etcd_log_position", "position", "The last applied log entry."],
  ["quorate_etcd_checkpoint_position", "checkpointPosition", "The last log entry that is in a checkpoint."],
];

const counters = [
  ["etcd_server_leader_changes_seen_total", "writerChanges", "Changes of the writer since this gateway started."],
  ["etcd_server_proposals_failed_total", "failedCommands", "Writes that the log rejected or did not confirm in time."],
] as const;

/** Both measure the synced append to a write-ahead log that precedes each vote. */
const [nodeSyncs, etcdSyncs] = ["quorate_disk_batch_fsync_duration_seconds", "etcd_disk_wal_fsync_duration_seconds"];
const nodeTimeoutMs = 2_000;

/** Registers the metrics of the gateway's state, under etcd's names where it has an equivalent. */
export function observeGateway(registry: MetricRegistry, gateway: Gateway): void {
  for (const [name, field, help] of gauges) {
    registry.addGauge(name, help, () => Number(field === "hasLeader" ? gateway.hasLeader : gateway.metrics[field]));
  }
  for (const [name, field, help] of counters) registry.addScrapedCounter(name, help, () => gateway.metrics[field]);
}

/** Returns the Prometheus text of the node in this process. */
export type NodeMetrics = () => Promise<string>;

/** Returns the Prometheus text of the gateway and its node. A node that does not respond must not hide the rest. */
export async function renderMetrics(registry: Registry, nodeMetrics: NodeMetrics | undefined): Promise<string> {
  const text = nodeMetrics && (await withTimeout(timers, nodeTimeoutMs, nodeMetrics()).catch(() => undefined));
  // The registry already has the metrics of the process.
  const lines: string[] = text?.match(/^(?:# \w+ )?quorate_.*\n/gm) ?? [];
  const syncs = lines.filter((line) => line.includes(nodeSyncs)).map((line) => line.replace(nodeSyncs, etcdSyncs));
  return [await registry.metrics(), ...lines, ...syncs].join("");
}
