import type { ReplicaEvent } from "@quorate/replica";
import { Distribution } from "./distribution.ts";
import type { MetricRegistry, Sample } from "./registry.ts";

type OperationEvent = ReplicaEvent & { readonly kind: "operation" };

const kinds = ["read", "change"] as const;
const outcomes = ["applied", "not-applied", "unknown"] as const;
const prefix = "quorate_proposer";
const rounds = [0, 1, 2, 3, 4, 6, 8, 12, 16, 32];

/**
 * Adds the per-operation metrics, and returns the function that counts an operation. They are plain counters, read on
 * each scrape: the registry's label lookup per sample would cost about 5% of a read.
 */
export function addRequestMetrics(
  registry: MetricRegistry,
  durations: readonly number[],
): (event: OperationEvent) => void {
  const ended = { read: zeroOutcomeCounts(), change: zeroOutcomeCounts() };
  registry.addScrapedCounter(
    `${prefix}_requests_total`,
    "Completed operations by outcome, including readiness probes",
    () => kinds.flatMap((op) => outcomes.map((outcome): Sample => [{ op, outcome }, ended[op][outcome]])),
    ["op", "outcome"],
  );
  registry.addScrapedCounter(
    `${prefix}_outcome_unknown_total`,
    "Operations that ended with an unknown outcome",
    () => ended.read.unknown + ended.change.unknown,
  );
  const addHistogram = (name: string, help: string, bounds: readonly number[]) => {
    const byKind = { read: new Distribution(bounds), change: new Distribution(bounds) };
    const series = kinds.map((op) => [{ op }, byKind[op]] as const);
    registry.addHistogram(`${prefix}_${name}`, help, series);
    return byKind;
  };
  const seconds = addHistogram(
    "request_duration_seconds",
    "Latency of operations, including readiness probes",
    durations,
  );
  const roundCounts = addHistogram(
    "rounds_per_request",
    "Paxos rounds per operation; more than 2 indicates that several nodes write the same keys",
    rounds,
  );
  return (event) => {
    ended[event.operation][event.outcome]++;
    seconds[event.operation].observe(event.durationMs / 1_000);
    roundCounts[event.operation].observe(event.rounds);
  };
}

function zeroOutcomeCounts(): Record<OperationEvent["outcome"], number> {
  return { applied: 0, "not-applied": 0, unknown: 0 };
}
