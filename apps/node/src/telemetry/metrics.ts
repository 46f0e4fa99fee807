import { unreachable } from "@quorate/synod";
import { type ReplicaEvent, type ReplicaStatus, levelOf } from "@quorate/replica";
import { Counter, Gauge, Histogram, Registry, collectDefaultMetrics } from "prom-client";
import { membershipOf } from "@quorate/services/cluster/header";
import type { Certificates } from "../net/tls/certificates.ts";
import { addCertificateMetrics, addDiskMetrics } from "./metrics-resources.ts";
import { RequestMetrics } from "./request-metrics.ts";
import { type WatchCounts, addWatchMetrics } from "./watch-metrics.ts";

/** A node's metrics in Prometheus format. */
export interface Metrics {
  /** Counts an event of the replica. */
  readonly observe: (event: ReplicaEvent) => void;
  readonly text: () => Promise<string>;
  readonly contentType: string;
  /** The node's own metrics, except the request histograms. */
  readonly registry: Registry;
}

/** The values that are read on each scrape. */
export interface MetricsSources {
  readonly version: string;
  /** Undefined until the store is open. */
  readonly status: () => ReplicaStatus | undefined;
  /** Whether the stream to each peer is up, by address. */
  readonly peers: () => Iterable<readonly [address: string, up: boolean]>;
  /** How many damaged stores are kept beside the node's own; none unless given. */
  readonly damaged?: () => number;
  readonly dataDirectory?: string;
  readonly certificates?: Pick<Certificates, "now">;
  /** Watch counters; zero by default. */
  readonly watchers?: WatchCounts;
  /** How many client requests are not answered yet. */
  readonly inFlight?: () => number;
  /** The number of reads that the node made as readiness probes. */
  readonly probes?: () => number;
  /** False if the node has no HTTP listener. Process metrics are then off, because sampling them costs CPU. */
  readonly isAsked?: boolean;
}

const durations = [
  0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];
const sizes = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024];

/**
 * Process metrics, shared by all nodes in the process: their collectors cannot be stopped, so one registry per node
 * would leak.
 */
let ofProcess: Registry | undefined;

function processMetrics(): Registry {
  if (ofProcess !== undefined) return ofProcess;
  ofProcess = new Registry();
  collectDefaultMetrics({ register: ofProcess });
  return ofProcess;
}

/** Metrics of one node, in a registry of its own, and those of the process. */
export function createMetrics(sources: MetricsSources): Metrics {
  const registry = new Registry();
  const measured = sources.isAsked === false ? undefined : processMetrics();
  addGauges(registry, sources);
  addNodeGauges(registry, sources);
  addCleanupMetrics(registry, sources);
  addWatchMetrics(registry, sources.watchers);
  addDiskMetrics(registry, sources.dataDirectory);
  addCertificateMetrics(registry, sources.certificates);
  new Counter({
    name: "quorate_proposer_probes_total",
    help: "Reads that the node made as readiness probes, one per second; included in quorate_proposer_requests_total",
    registers: [registry],
    collect() {
      this.reset();
      this.inc(sources.probes?.() ?? 0);
    },
  });
  const requests = new RequestMetrics(registry, durations);
  return {
    observe: observer(registry, requests),
    text: async () => `${(await measured?.metrics()) ?? ""}${await registry.metrics()}\n${requests.text()}`,
    contentType: registry.contentType,
    registry,
  };
}

function eventMetrics(registry: Registry) {
  const conflicts = counter(
    registry,
    "quorate_proposer_conflicts_total",
    "Paxos rounds that were rejected because of a higher ballot",
    ["phase"],
  );
  const forwarded = counter(
    registry,
    "quorate_proposer_forwarded_total",
    "Operations forwarded to the node that holds the key's promise",
    ["end"],
  );
  const adoptions = counter(
    registry,
    "quorate_reconfig_adoptions_total",
    "Membership configurations that this node adopted",
    [],
  );
  const absurd = counter(
    registry,
    "quorate_absurd_counters_total",
    "Ballot counters from peers that were rejected as implausibly high",
    [],
  );
  const frameMessages = histogram(
    registry,
    "quorate_network_frame_messages",
    "Messages per frame sent to a peer",
    [],
    sizes,
  );
  const batchOperations = histogram(
    registry,
    "quorate_disk_batch_operations",
    "Acceptor responses per fsync",
    [],
    sizes,
  );
  const batchSeconds = histogram(
    registry,
    "quorate_disk_batch_fsync_duration_seconds",
    "Latency of writing a batch, including fsync; investigate above 0.1 s",
    [],
    durations,
  );
  return { conflicts, forwarded, adoptions, absurd, frameMessages, batchOperations, batchSeconds };
}

function observer(registry: Registry, requests: RequestMetrics): (event: ReplicaEvent) => void {
  const { conflicts, forwarded, adoptions, absurd, frameMessages, batchOperations, batchSeconds } =
    eventMetrics(registry);
  return (event) => {
    switch (event.kind) {
      case "frame-sent":
        return frameMessages.observe(event.messages);
      case "batch-synced":
        batchOperations.observe(event.operations);
        return batchSeconds.observe(event.durationMs / 1_000);
      case "operation":
        return requests.observe(event);
      case "conflict":
        return conflicts.inc({ phase: event.phase });
      case "forwarded":
        return forwarded.inc({ end: event.end }, event.operations);
      case "adopted":
        return adoptions.inc();
      case "absurd-counter":
        return absurd.inc();
      case "retired":
      case "change":
      case "unfit-link":
      case "fatal":
        return;
      default:
        return unreachable(event);
    }
  };
}

function counter<Label extends string>(
  registry: Registry,
  name: string,
  help: string,
  labelNames: Label[],
): Counter<Label> {
  return new Counter({ name, help, labelNames, registers: [registry] });
}

function histogram<Label extends string>(
  registry: Registry,
  name: string,
  help: string,
  labelNames: Label[],
  buckets: number[],
): Histogram<Label> {
  return new Histogram({ name, help, labelNames, buckets, registers: [registry] });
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
    "Number of members; during a membership change, the old members",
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

function addGauges(registry: Registry, { version, status, inFlight = () => 0 }: MetricsSources): void {
  const registers = [registry];
  new Gauge({
    name: "quorate_build_info",
    help: "Always 1; the labels give the quorate and Node.js versions",
    labelNames: ["version", "node_version"],
    registers,
  }).set({ version, node_version: process.versions.node }, 1);
  const requests: StatusGauge = [
    "quorate_requests_in_flight",
    "Client requests in flight, including lock waiters but not watches, backups or membership changes",
    () => inFlight(),
  ];
  for (const [name, help, read] of [...statusGauges, requests]) {
    new Gauge({
      name,
      help,
      registers,
      collect() {
        const current = status();
        if (current !== undefined) this.set(read(current));
      },
    });
  }
}

function addCleanupMetrics(registry: Registry, { status, damaged = () => 0 }: MetricsSources): void {
  const registers = [registry];
  new Gauge({
    name: "quorate_store_damaged",
    help: "Corrupt stores that were replaced and remain in the data directory",
    registers,
    collect() {
      this.set(damaged());
    },
  });
  new Counter({
    name: "quorate_gc_removed_total",
    help: "Tombstones removed by garbage collection",
    registers,
    collect() {
      this.reset();
      this.inc(status()?.collection.collected ?? 0);
    },
  });
}

/** Gauges with one sample per peer or member. */
function addNodeGauges(registry: Registry, { status, peers }: MetricsSources): void {
  gauge("quorate_network_peer_up", "1 if the peer is connected, 0 if it is unreachable", "peer", () =>
    [...peers()].map(([peer, up]) => [peer, up ? 1 : 0]),
  );
  gauge("quorate_gc_blocked", "1 for each unresponsive member that blocks garbage collection", "peer", () =>
    (status()?.collection.blockedBy ?? []).map((peer) => [peer, 1]),
  );
  gauge(
    "quorate_repair_behind",
    "1 if the member is lagging and may lack writes, 0 if it has caught up",
    "member",
    () => (status()?.standings ?? []).map(({ node, isBehind }) => [node, isBehind ? 1 : 0]),
  );
  gauge("quorate_repair_missing", "Registers that the member is known to lack", "member", () =>
    (status()?.standings ?? []).map(({ node, missing }) => [node, missing]),
  );

  function gauge(
    name: string,
    help: string,
    label: "peer" | "member",
    read: () => readonly (readonly [string, number])[],
  ): void {
    new Gauge({
      name,
      help,
      labelNames: [label],
      registers: [registry],
      collect() {
        this.reset();
        for (const [node, value] of read()) this.set({ [label]: node }, value);
      },
    });
  }
}
