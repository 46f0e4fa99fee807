import type { LaneUsage, Services } from "@quorate/services/internal";
import type { MetricRegistry, Sample } from "./registry.ts";

/** Adds the metrics about the memory plan and the lanes of the admission gate. */
export function addAdmissionMetrics(registry: MetricRegistry, { gate }: Services): void {
  registry.addGauge(
    "quorate_memory_plan_bytes",
    "Memory that the plan gives to each part of the node; leases, locks, watches and waiting calls are not included",
    () => Object.entries(gate.plan.parts).map(([part, bytes]): Sample => [{ part }, bytes]),
    ["part"],
  );
  const add = (name: string, help: string, read: (usage: LaneUsage) => number): void => {
    const samples = (): Sample[] => gate.usages.map((usage) => [{ lane: usage.name }, read(usage)]);
    registry[name.endsWith("_total") ? "addScrapedCounter" : "addGauge"](name, help, samples, ["lane"]);
  };
  add("quorate_lane_used_bytes", "Estimated memory of the running and waiting requests", ({ bytes }) => bytes);
  add("quorate_lane_limit_bytes", "Memory limit of the lane; a larger request runs alone", ({ bytesMax }) => bytesMax);
  add("quorate_lane_waiting", "Requests that wait for admission", ({ waiting }) => waiting);
  add("quorate_lane_wait_seconds_total", "Time that requests waited for admission", ({ waitedMs }) => waitedMs / 1_000);
  add(
    "quorate_lane_refused_total",
    "Requests refused with OVERLOADED; for the lane sending, calls that were reset because their client did not read",
    ({ refused }) => refused,
  );
}
