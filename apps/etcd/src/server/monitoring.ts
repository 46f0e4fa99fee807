import { Counter, Gauge, Histogram, type Registry, exponentialBuckets } from "prom-client";
import { type Gateway, type GatewayMetrics, etcdVersion } from "../gateway/api.ts";
import type { CallObserver } from "./calls.ts";
import { type Exchange, respond } from "./listener.ts";

const codeNames = `OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists PermissionDenied
  ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable DataLoss Unauthenticated`.split(
  /\s+/,
);

const gauges: readonly (readonly [name: string, field: keyof GatewayMetrics | "hasLeader", help: string])[] = [
  ["etcd_server_has_leader", "hasLeader", "Whether the gateway reaches a quorum of the cluster."],
  ["etcd_server_is_leader", "isWriter", "Whether this gateway wrote the last log entry."],
  ["etcd_server_proposals_pending", "queuedCommands", "Writes that wait for the log."],
  ["etcd_server_quota_backend_bytes", "quotaBytes", "The quota."],
  ["etcd_mvcc_db_total_size_in_bytes", "sizeBytes", "The size that counts against the quota."],
  ["etcd_debugging_mvcc_current_revision", "revision", "The latest applied revision."],
  ["etcd_debugging_mvcc_compact_revision", "compactRevision", "The revision of the last compaction."],
  ["etcd_debugging_mvcc_watcher_total", "watchers", "Watches on this gateway."],
  ["quorate_etcd_leases", "leases", "Leases in the namespace."],
  ["quorate_etcd_log_position", "position", "The last applied log entry."],
  ["quorate_etcd_checkpoint_position", "checkpointPosition", "The last log entry that is in a checkpoint."],
];

/** Registers the metrics of the gateway's state, under etcd's names where it has an equivalent. */
export function observeGateway(registry: Registry, gateway: Gateway): void {
  for (const [name, field, help] of gauges) {
    const collect = (): void => gauge.set(Number(field === "hasLeader" ? gateway.hasLeader : gateway.metrics[field]));
    const gauge = new Gauge({ name, help, registers: [registry], collect });
  }
}

/** Registers the metrics of calls, under etcd's names. */
export function observeCalls(registry: Registry): CallObserver {
  const labelNames = ["grpc_method", "grpc_service", "grpc_type"];
  const handled = new Counter({
    name: "grpc_server_handled_total",
    help: "Completed calls, including those of the JSON API.",
    labelNames: ["grpc_code", ...labelNames],
    registers: [registry],
  });
  const durations = new Histogram({
    name: "grpc_server_handling_seconds",
    help: "The duration of unary calls.",
    labelNames,
    buckets: exponentialBuckets(0.001, 2, 14),
    registers: [registry],
  });
  return (path, isStream, code, durationMs) => {
    const [, service, method] = path.split("/") as [string, string, string];
    const labels = { grpc_method: method, grpc_service: service, grpc_type: isStream ? "bidi_stream" : "unary" };
    handled.inc({ grpc_code: codeNames[code] ?? "Unknown", ...labels });
    if (!isStream) durations.observe(labels, durationMs / 1_000);
  };
}

/** Serves the health checks, the version and the metrics. `gateway` is undefined during startup. */
export async function serveMonitoring(
  exchange: Exchange,
  gateway: Gateway | undefined,
  registry: Registry,
): Promise<void> {
  const [path = "", query] = exchange.url.split("?");
  exchange.input.resume();
  if (!/^\/(health|livez|readyz|version|metrics)$/.test(path)) return respond(exchange, 404, "404 page not found\n");
  if (exchange.method !== "GET") return respond(exchange, 405, "Method Not Allowed\n");
  if (path === "/metrics") return respond(exchange, 200, await registry.metrics(), registry.contentType);
  if (path === "/livez") return respond(exchange, 200, "ok\n");
  if (path === "/version") {
    const versions = { etcdserver: etcdVersion, etcdcluster: etcdVersion.replace(/\d+$/, "0") };
    return respond(exchange, 200, JSON.stringify(versions), "application/json");
  }
  const parameters = new URLSearchParams(query);
  const serializable = path === "/health" && parameters.get("serializable") === "true";
  // As in etcd, a full namespace stays ready, because clients must reach it to free space.
  const needsSpace = path === "/health" && !parameters.getAll("exclude").includes("NOSPACE");
  const allowsCorrupt = parameters.getAll("exclude").includes(path === "/health" ? "CORRUPT" : "data_corruption");
  const problem =
    gateway === undefined
      ? "the gateway is starting"
      : await gateway.checkHealth({ serializable, needsSpace, allowsCorrupt });
  const health = JSON.stringify({ health: String(problem === undefined), reason: problem ?? "" });
  respond(exchange, problem === undefined ? 200 : 503, path === "/health" ? health : `${problem ?? "ok"}\n`);
}
