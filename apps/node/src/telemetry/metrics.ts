import { statfs } from "node:fs/promises";
import { unreachable } from "@quorate/synod";
import { type ReplicaEvent, type ReplicaStatus, levelOf } from "@quorate/replica";
import { Registry, collectDefaultMetrics } from "prom-client";
import { type Services, membershipOf } from "@quorate/services/internal";
import type { Certificates } from "../net/tls/certificates.ts";
import { certificatesInUse } from "../net/tls/chain.ts";
import { addAdmissionMetrics } from "./admission-metrics.ts";
import { MetricRegistry, type Sample } from "./registry.ts";
import { addRequestMetrics } from "./request-metrics.ts";
import { type RoleSources, addRoleMetrics } from "./role-metrics.ts";
import { addWorkMetrics } from "./work-metrics.ts";
import { listDamagedStores } from "../base/damaged-stores.ts";

/** A node's metrics in Prometheus format. */
export interface Metrics {
  /** Counts an event of the replica. */
  readonly observe: (event: ReplicaEvent) => void;
  readonly text: () => Promise<string>;
  readonly contentType: string;
  /** The node's own metrics, without those of the process. */
  readonly registry: Registry;
}

/** The values that are read on each scrape, besides those of the services. */
export interface MetricsSources extends RoleSources {
  /** Whether the stream to each peer is up, by address. */
  readonly peers: () => Iterable<readonly [address: string, up: boolean]>;
  readonly dataDirectory?: string;
  readonly certificates?: Pick<Certificates, "now">;
  /** Called after the replica has adopted a configuration. */
  readonly onAdopted?: () => void;
  /** False if the node has no HTTP listener. Process metrics are then off, because sampling them costs CPU. */
  readonly isScraped?: boolean;
}

const durations = [
  0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];
const sizes = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024];

/**
 * Process metrics, shared by all nodes in the process: their collectors cannot be stopped, so one registry per node
 * would leak.
 */
let processRegistry: Registry | undefined;

function getProcessRegistry(): Registry {
  if (processRegistry !== undefined) return processRegistry;
  processRegistry = new Registry();
  collectDefaultMetrics({ register: processRegistry });
  return processRegistry;
}

/** Metrics of one node, in a registry of its own, and those of the process. */
export function createMetrics(node: Services, sources: MetricsSources): Metrics {
  const registry = new MetricRegistry();
  const measured = sources.isScraped === false ? undefined : getProcessRegistry();
  addNodeMetrics(registry, node, sources);
  addMemberMetrics(registry, sources);
  addRoleMetrics(registry, node, sources);
  addAdmissionMetrics(registry, node);
  addWorkMetrics(registry, node);
  addWatchMetrics(registry, node);
  addDiskMetrics(registry, sources);
  addCertificateMetrics(registry, sources);
  registry.addGauge(
    "quorate_backup_last_success_timestamp_seconds",
    "Snapshot time of the newest backup file that this node has sent completely since it started, or 0",
    () => node.backups.lastSavedMs / 1_000,
  );
  return {
    observe: createEventObserver(registry, sources),
    text: async () => `${(await measured?.metrics()) ?? ""}${await registry.metrics()}`,
    contentType: registry.contentType,
    registry,
  };
}

function addEventDistributions(registry: MetricRegistry) {
  const frameMessages = registry.addDistribution(
    "quorate_network_frame_messages",
    "Messages per frame sent to a peer",
    sizes,
  );
  const batchOperations = registry.addDistribution(
    "quorate_disk_batch_operations",
    "Acceptor responses per fsync",
    sizes,
  );
  const batchSeconds = registry.addDistribution(
    "quorate_disk_batch_fsync_duration_seconds",
    "Latency of writing a batch, including fsync; investigate above 0.1 s",
    durations,
  );
  const pauseSeconds = registry.addDistribution(
    "quorate_list_write_pause_duration_seconds",
    "Time for which a write waited while a list of its range took a snapshot",
    durations,
  );
  return { frameMessages, batchOperations, batchSeconds, pauseSeconds };
}

function createEventObserver(registry: MetricRegistry, { onAdopted }: MetricsSources): (event: ReplicaEvent) => void {
  const observeOperation = addRequestMetrics(registry, durations);
  const conflicts = registry.addCounter(
    "quorate_proposer_conflicts_total",
    "Paxos rounds that were rejected because of a higher ballot",
    ["phase"],
  );
  const forwarded = new Map<string, number>();
  registry.addScrapedCounter(
    "quorate_proposer_forwarded_total",
    "Operations forwarded to the node that holds the key's promise",
    () => Array.from(forwarded, ([end, count]) => [{ end }, count]),
    ["end"],
  );
  const adoptions = registry.addCounter(
    "quorate_reconfig_adoptions_total",
    "Membership configurations that this node adopted",
  );
  const absurd = registry.addCounter(
    "quorate_absurd_counters_total",
    "Ballot counters from peers that were rejected as implausibly high",
  );
  const { frameMessages, batchOperations, batchSeconds, pauseSeconds } = addEventDistributions(registry);
  return (event) => {
    switch (event.kind) {
      case "frame-sent":
        return frameMessages.observe(event.messages);
      case "batch-synced":
        batchOperations.observe(event.operations);
        return batchSeconds.observe(event.durationMs / 1_000);
      case "operation":
        return observeOperation(event);
      case "write-paused":
        return pauseSeconds.observe(event.durationMs / 1_000);
      case "conflict":
        return conflicts.inc({ phase: event.phase });
      case "forwarded":
        return void forwarded.set(event.end, (forwarded.get(event.end) ?? 0) + event.operations);
      case "adopted":
        // The replica's status shows the configuration only after this event.
        if (onAdopted !== undefined) queueMicrotask(onAdopted);
        return adoptions.inc();
      case "absurd-counter":
        return absurd.inc();
      case "retired":
      case "change":
      case "unfit-link":
      case "error":
      case "fatal":
        return;
      default:
        return unreachable(event);
    }
  };
}

type StatusGauge = readonly [name: string, help: string, read: (status: ReplicaStatus) => number];

const statusGauges: readonly StatusGauge[] = [
  [
    "quorate_cluster_epoch",
    "Epoch of the current configuration; 0 before the node joins a cluster",
    ({ configuration }) => configuration?.epoch ?? 0,
  ],
  [
    "quorate_cluster_joint",
    "1 during a membership change (joint consensus), otherwise 0",
    ({ configuration }) => (configuration?.kind === "joint" ? 1 : 0),
  ],
  [
    "quorate_cluster_members",
    "Number of members, including a witness but not standbys; during a membership change, the old members",
    ({ configuration }) => membershipOf(configuration).members.length,
  ],
  [
    "quorate_cluster_level",
    "Format level of the cluster; 0 before the node joins a cluster",
    ({ configuration }) => (configuration === undefined ? 0 : levelOf(configuration)),
  ],
  [
    "quorate_store_level",
    "Format level of this node's store; if above quorate_cluster_level, rerun `quorate upgrade`",
    ({ level }) => level ?? 1,
  ],
  [
    "quorate_proposer_pending",
    "Operations queued or in flight; grows when load exceeds disk throughput",
    ({ pendingOperations }) => pendingOperations,
  ],
  [
    "quorate_backup_snapshots",
    "Store snapshots held open for backups; they keep overwritten values on disk",
    ({ cuts }) => cuts?.snapshots ?? 0,
  ],
  ["quorate_backup_waiting", "Backups queued for a snapshot", ({ cuts }) => cuts?.waiting ?? 0],
  ["quorate_store_keys", "Registers in the store, tombstones included", ({ registers: stored }) => stored],
  [
    "quorate_store_tombstones",
    "Tombstones of deleted keys awaiting garbage collection",
    ({ collection }) => collection.waiting,
  ],
  [
    "quorate_store_batch_sequence",
    "Sequence number of the last batch synced to disk",
    ({ durableSequence }) => durableSequence,
  ],
  [
    "quorate_disk_full",
    "1 while this node rejects writes because its disk is full, otherwise 0",
    ({ room }) => (room === "ample" || room === undefined ? 0 : 1),
  ],
];

function addNodeMetrics(registry: MetricRegistry, node: Services, { status, dataDirectory }: MetricsSources): void {
  const build = { version: node.version, node_version: process.versions.node };
  registry.addGauge(
    "quorate_build_info",
    "Always 1; the labels give the quorate and Node.js versions",
    () => [[build, 1]],
    Object.keys(build),
  );
  for (const [name, help, read] of statusGauges) {
    registry.addGauge(name, help, () => {
      const current = status();
      return current === undefined ? 0 : read(current);
    });
  }
  registry.addGauge(
    "quorate_requests_in_flight",
    "Client requests in flight, including lock waiters but not watches, backups or membership changes",
    () => node.inFlight.count,
  );
  registry.addGauge(
    "quorate_store_damaged",
    "Corrupt stores that were replaced and remain in the data directory",
    () => (dataDirectory === undefined ? 0 : listDamagedStores(dataDirectory).length),
  );
  registry.addScrapedCounter(
    "quorate_gc_removed_total",
    "Tombstones removed by garbage collection",
    () => status()?.collection.collected ?? 0,
  );
  registry.addScrapedCounter(
    "quorate_proposer_probes_total",
    "Periodic reads that check readiness and the deployed code; included in quorate_proposer_requests_total",
    () => node.access.ownReads + node.deployment.ownReads,
  );
  registry.addScrapedCounter(
    "quorate_transactions_forwarded_total",
    "Transactions and idempotent writes that another node ran for this one",
    () => node.router.forwarded,
  );
}

/** Gauges with one sample per peer or member. */
function addMemberMetrics(registry: MetricRegistry, { status, peers }: MetricsSources): void {
  const peerUpSamples = (): Sample[] => [...peers()].map(([peer, isUp]) => [{ peer }, Number(isUp)]);
  registry.addGauge("quorate_network_peer_up", "1 if the peer is connected, 0 if it is unreachable", peerUpSamples, [
    "peer",
  ]);
  const gcBlockedSamples = (): Sample[] => (status()?.collection.blockedBy ?? []).map((peer) => [{ peer }, 1]);
  registry.addGauge(
    "quorate_gc_blocked",
    "1 for each unresponsive or suspended member that blocks garbage collection",
    gcBlockedSamples,
    ["peer"],
  );
  const addLagGauge = (name: string, help: string, field: "isBehind" | "missing"): void => {
    const read = (): Sample[] => (status()?.standings ?? []).map((one) => [{ member: one.node }, Number(one[field])]);
    registry.addGauge(name, help, read, ["member"]);
  };
  addLagGauge(
    "quorate_repair_behind",
    "1 if the member is lagging and may lack writes, 0 if it has caught up",
    "isBehind",
  );
  addLagGauge("quorate_repair_missing", "Registers that the member is known to lack", "missing");
}

function addWatchMetrics(registry: MetricRegistry, { watchers }: Services): void {
  registry.addGauge("quorate_watch_streams", "Open watch streams", () => watchers.streams);
  registry.addGauge("quorate_watch_watchers", "Active watches", () => watchers.watches);
  registry.addScrapedCounter(
    "quorate_watch_events_total",
    "Put and delete events sent to watchers",
    () => watchers.events,
  );
  registry.addScrapedCounter(
    "quorate_watch_resyncs_total",
    "Watches that restarted with the full state",
    () => watchers.resyncs,
  );
}

/** The size and free space of the file system that holds the data directory. */
function addDiskMetrics(registry: MetricRegistry, { dataDirectory }: MetricsSources): void {
  const addDiskGauge = (name: string, help: string, field: "bavail" | "blocks"): void =>
    registry.addGauge(name, help, async () => {
      const stats = dataDirectory === undefined ? undefined : await statfs(dataDirectory).catch(() => undefined);
      // Some file systems report no size. Omit the sample, because a zero would suggest a full disk.
      return stats === undefined || stats.blocks === 0 ? [] : stats[field] * stats.bsize;
    });
  addDiskGauge("quorate_disk_available_bytes", "Free space on the file system of the data directory", "bavail");
  addDiskGauge("quorate_disk_size_bytes", "Size of the file system of the data directory", "blocks");
}

/** The validity period of each certificate in use: the node's own, and the CAs that it depends on. */
function addCertificateMetrics(registry: MetricRegistry, { certificates }: MetricsSources): void {
  const addValidityGauge = (name: string, help: string, field: "validFrom" | "validTo"): void => {
    const read = (): Sample[] =>
      (certificates === undefined ? [] : certificatesInUse(certificates.now)).map(({ origin: source, certificate }) => {
        // Undefined for a certificate that has only alternative names.
        const subject = (certificate.subject as string | undefined)?.replaceAll("\n", ", ") ?? "";
        return [{ source, subject, serial: certificate.serialNumber }, Date.parse(certificate[field]) / 1_000];
      });
    registry.addGauge(name, help, read, ["source", "subject", "serial"]);
  };
  addValidityGauge(
    "quorate_tls_certificate_start_timestamp_seconds",
    "Unix time from which the certificate is valid",
    "validFrom",
  );
  addValidityGauge(
    "quorate_tls_certificate_expiry_timestamp_seconds",
    "Unix time at which the certificate expires",
    "validTo",
  );
}
