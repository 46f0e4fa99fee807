import { discardInput } from "@quorate/node/memory";
import type { Registry } from "prom-client";
import { type Gateway, type HealthCheck, etcdVersion } from "../gateway/api.ts";
import { type Exchange, respond } from "./listener.ts";
import { type NodeMetrics, renderMetrics } from "./metrics.ts";

/** etcd's probes. The process is live whenever it responds, so that a long start does not get it killed. */
const probes: readonly (readonly [root: string, name: string, check?: HealthCheck])[] = [
  ["/livez", "serializable_read"],
  ["/readyz", "data_corruption", { serializable: true }],
  ["/readyz", "serializable_read", { serializable: true, allowsCorrupt: true }],
  // As in etcd, a full namespace stays ready, because clients must reach it to free space.
  ["/readyz", "linearizable_read", { serializable: false, allowsCorrupt: true }],
];

/** Serves the health checks, the version and the metrics. `gateway` is undefined during startup. */
export async function serveMonitoring(
  exchange: Exchange,
  gateway: Gateway | undefined,
  { registry, nodeMetrics }: { readonly registry: Registry; readonly nodeMetrics?: NodeMetrics | undefined },
): Promise<void> {
  const [path = "", query] = exchange.url.split("?");
  discardInput(exchange.input);
  const selected = probes.filter(([root, name]) => path === root || path === `${root}/${name}`);
  if (selected.length === 0 && !/^\/(health|version|metrics)$/.test(path))
    return respond(exchange, 404, "404 page not found\n");
  if (exchange.method !== "GET") return respond(exchange, 405, "Method Not Allowed\n");
  if (path === "/metrics")
    return respond(exchange, 200, await renderMetrics(registry, nodeMetrics), registry.contentType);
  if (path === "/version") {
    const versions = { etcdserver: etcdVersion, etcdcluster: etcdVersion.replace(/\d+$/, "0") };
    return respond(exchange, 200, JSON.stringify(versions), "application/json");
  }
  const parameters = new URLSearchParams(query);
  const excluded = parameters.getAll("exclude");
  if (path === "/health") {
    const problem = await findProblem(gateway, {
      serializable: parameters.get("serializable") === "true",
      needsSpace: !excluded.includes("NOSPACE"),
      allowsCorrupt: excluded.includes("CORRUPT"),
    });
    const health = JSON.stringify({ health: String(problem === undefined), reason: problem ?? "" });
    return respond(exchange, problem === undefined ? 200 : 503, health);
  }
  const lines: string[] = [];
  // The linearizable read goes first, because it brings the alarms up to date.
  for (const [root, name, check] of selected.toReversed()) {
    if (path === root && excluded.includes(name)) continue;
    const problem = check && (await findProblem(gateway, check));
    lines.unshift(problem === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${problem}\n`);
  }
  if (lines.some((line) => line.startsWith("[-]"))) respond(exchange, 503, `${lines.join("")}\n`);
  else respond(exchange, 200, `${parameters.has("verbose") ? lines.join("") : ""}ok\n`);
}

async function findProblem(gateway: Gateway | undefined, check: HealthCheck): Promise<string | undefined> {
  return gateway === undefined ? "the gateway is starting" : await gateway.checkHealth(check);
}
