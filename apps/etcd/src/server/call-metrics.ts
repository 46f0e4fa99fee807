import type { MetricRegistry } from "@quorate/node/internal";
import { Histogram, exponentialBuckets } from "prom-client";
import { codeNames } from "../wire/errors.ts";
import type { Rpc } from "./rpcs.ts";

const labelNames = ["grpc_method", "grpc_service", "grpc_type"];

/** The calls of one method. Plain numbers avoid the cost of prom-client, which hashes the labels at every update. */
export interface MethodMetrics {
  readonly labels: Readonly<Record<string, string>>;
  readonly durations: { observe(seconds: number): void } | undefined;
  /** By gRPC status code. */
  readonly handled: number[];
  started: number;
  receivedBytes: number;
  sentBytes: number;
}

/** The metrics of calls, including those of the JSON API, under etcd's names. */
export class CallMetrics {
  readonly #methods = new Map<Rpc, MethodMetrics>();
  readonly #durations: Histogram;

  constructor(registry: MetricRegistry) {
    this.#durations = new Histogram({
      name: "grpc_server_handling_seconds",
      help: "The duration of unary calls.",
      labelNames,
      buckets: exponentialBuckets(0.001, 2, 14),
      registers: [registry],
    });
    const methods = () => [...this.#methods.values()];
    const total = (field: "receivedBytes" | "sentBytes") => () => methods().reduce((sum, each) => sum + each[field], 0);
    const started = () => methods().map((each) => [each.labels, each.started] as const);
    const completed = () =>
      methods().flatMap(({ labels, handled }) =>
        handled.map((count, code) => [{ grpc_code: codeNames[code] ?? "Unknown", ...labels }, count] as const),
      );
    registry.addScrapedCounter("grpc_server_started_total", "Started calls.", started, labelNames);
    registry.addScrapedCounter("grpc_server_handled_total", "Completed calls.", completed, [
      "grpc_code",
      ...labelNames,
    ]);
    registry.addScrapedCounter(
      "etcd_network_client_grpc_received_bytes_total",
      "The size of requests.",
      total("receivedBytes"),
    );
    registry.addScrapedCounter(
      "etcd_network_client_grpc_sent_bytes_total",
      "The size of responses.",
      total("sentBytes"),
    );
  }

  of(rpc: Rpc): MethodMetrics {
    const known = this.#methods.get(rpc);
    if (known !== undefined) return known;
    const [, service, method] = rpc.method.path.split("/") as [string, string, string];
    const labels = { grpc_method: method, grpc_service: service, grpc_type: "unary" in rpc ? "unary" : rpc.type };
    const durations = "unary" in rpc ? this.#durations.labels(labels) : undefined;
    // Dashboards subtract completed from started streams, and alerts take rates, so every series must start at 0.
    const metrics = { labels, durations, handled: codeNames.map(() => 0), started: 0, receivedBytes: 0, sentBytes: 0 };
    this.#methods.set(rpc, metrics);
    return metrics;
  }
}
