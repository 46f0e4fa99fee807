import { type Services, createServices } from "@quorate/services/internal";
import { systemClock, systemRandom } from "@quorate/transport-grpc/system";
import { pino } from "pino";
import { type Metrics, type MetricsSources, createMetrics } from "./metrics.ts";

/** The metrics of a node that has not started, with these sources and services in place of its own. */
export function createIdleMetrics(sources: Partial<MetricsSources> = {}, changes: object = {}): Metrics {
  const limits = { requestTimeoutMs: 5_000, reconfigTimeoutMs: 10_000, valueBytesMax: 1024 };
  const log = pino({ level: "silent" });
  const node: Services = createServices({ name: "n1", clock: systemClock, random: systemRandom, log, ...limits });
  const none = { status: () => undefined, peers: () => [], failovers: () => 0, currentHealth: () => undefined };
  // The real directory needs the replica that a given status stands for.
  const withoutReplica = sources.status && { directory: { standbys: () => [] } };
  return createMetrics({ ...node, ...(withoutReplica as object), ...changes }, { ...none, ...sources });
}
