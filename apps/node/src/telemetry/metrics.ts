import { unreachable } from "@quorate/synod";
import { type ReplicaEvent, type ReplicaStatus, levelOf } from "@quorate/replica";
import { Counter, Gauge, Histogram, Registry, collectDefaultMetrics } from "prom-client";
import { membershipOf } from "../services/base/node.ts";
import type { Certificates } from "../net/tls/certificates.ts";
import { addCertificateMetrics, addDiskMetrics } from "./metrics-resources.ts";
import { RequestMetrics } from "./request-metrics.ts";
import { type WatchCounts, addWatchMetrics } from "./watch-metrics.ts";

/** A node's metrics in Prometheus format. */
export interface Metrics {
  /** Counts what the replica narrates. */
  readonly observe: (event: ReplicaEvent) => void;
  readonly text: () => Promise<string>;
  readonly contentType: string;
}

/** What is read at the time of a scrape. */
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
  /** Who watches; nobody unless given. */
  readonly watchers?: WatchCounts;
  /** How many client requests are not answered yet. */
  readonly inFlight?: () => number;
  /** How many reads were the node's own, to see whether it is ready. */
  readonly probes?: () => number;
  /** False where nobody can scrape them: those of the process are measured all the time, and cost something. */
  readonly isAsked?: boolean;
}

const durations = [
  0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];
const sizes = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024];

/**
 * The metrics of the process, for all nodes that it has, one after the other or at once: what measures them never ends,
 * and keeps hold of its registry.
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
  addWatchMetrics(registry, sources.watchers);
  addDiskMetrics(registry, sources.dataDirectory);
  addCertificateMetrics(registry, sources.certificates);
  new Counter({
    name: "quorate_proposer_probes_total",
    help: "Reads that the node made to see whether it is ready; they are among its requests",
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
  };
}

function observer(registry: Registry, requests: RequestMetrics): (event: ReplicaEvent) => void {
  const conflicts = counter(registry, "quorate_proposer_conflicts_total", "Rounds that met a higher ballot", ["phase"]);
  const forwarded = counter(registry, "quorate_proposer_forwarded_total", "Operations sent to another node", ["end"]);
  const adoptions = counter(registry, "quorate_reconfig_adoptions_total", "Configurations adopted", []);
  const absurd = counter(registry, "quorate_absurd_counters_total", "Ballot counters refused as absurd", []);
  const frameMessages = histogram(registry, "quorate_network_frame_messages", "Messages in a frame sent", [], sizes);
  const batchOperations = histogram(registry, "quorate_disk_batch_operations", "Answers in a durable batch", [], sizes);
  const batchSeconds = histogram(
    registry,
    "quorate_disk_batch_fsync_duration_seconds",
    "Time to write a batch and sync it",
    [],
    durations,
  );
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

function addGauges(
  registry: Registry,
  { version, status, damaged = () => 0, inFlight = () => 0 }: MetricsSources,
): void {
  const registers = [registry];
  new Gauge({ name: "quorate_build_info", help: "Always 1", labelNames: ["version", "node_version"], registers }).set(
    { version, node_version: process.versions.node },
    1,
  );
  gauge(
    "quorate_cluster_epoch",
    "Epoch of the configuration adopted; 0 before the first",
    ({ configuration }) => configuration?.epoch ?? 0,
  );
  gauge("quorate_cluster_joint", "1 while two sets of members decide together", ({ configuration }) =>
    configuration?.kind === "joint" ? 1 : 0,
  );
  gauge(
    "quorate_cluster_members",
    "Members in force; while joint those of the old set",
    ({ configuration }) => membershipOf(configuration).members.length,
  );
  gauge("quorate_cluster_level", "Level of formats that the cluster uses; 0 before the first", ({ configuration }) =>
    configuration === undefined ? 0 : levelOf(configuration),
  );
  gauge("quorate_store_level", "Level of formats that the store has noted", ({ level }) => level ?? 1);
  gauge("quorate_proposer_pending", "Operations waiting or in flight", ({ pendingOperations }) => pendingOperations);
  gauge("quorate_requests_in_flight", "Client requests not answered yet, lock waiters included", () => inFlight());
  gauge("quorate_backup_snapshots", "Store snapshots held open for backups", ({ cuts }) => cuts?.snapshots ?? 0);
  gauge("quorate_backup_waiting", "Backups that wait for their snapshots", ({ cuts }) => cuts?.waiting ?? 0);
  gauge("quorate_store_keys", "Registers in the store, tombstones included", ({ registers: stored }) => stored);
  gauge("quorate_store_tombstones", "Deleted keys that wait to be collected", ({ collection }) => collection.waiting);
  gauge("quorate_store_batch_sequence", "Number of the last durable batch", ({ durableSequence }) => durableSequence);
  gauge("quorate_disk_full", "1 while this member takes no more data for want of room on its disk", ({ room }) =>
    room === "ample" || room === undefined ? 0 : 1,
  );
  new Gauge({
    name: "quorate_store_damaged",
    help: "Damaged stores that were replaced and are kept",
    registers,
    collect() {
      this.set(damaged());
    },
  });
  new Counter({
    name: "quorate_gc_removed_total",
    help: "Deleted keys that left the store",
    registers,
    collect() {
      this.reset();
      this.inc(status()?.collection.collected ?? 0);
    },
  });

  function gauge(name: string, help: string, read: (status: ReplicaStatus) => number): void {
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

/** What a node knows of each of the others, and of itself. */
function addNodeGauges(registry: Registry, { status, peers }: MetricsSources): void {
  gauge("quorate_network_peer_up", "1 while the stream to the peer is up", "peer", () =>
    [...peers()].map(([peer, up]) => [peer, up ? 1 : 0]),
  );
  gauge("quorate_gc_blocked", "1 for each member without whose answer nothing is collected", "peer", () =>
    (status()?.collection.blockedBy ?? []).map((peer) => [peer, 1]),
  );
  gauge(
    "quorate_repair_behind",
    "1 for each member that may lack what the others hold, 0 for each that has caught up",
    "member",
    () => (status()?.standings ?? []).map(({ node, isBehind }) => [node, isBehind ? 1 : 0]),
  );
  gauge("quorate_repair_missing", "Registers that each member is known to lack", "member", () =>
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
