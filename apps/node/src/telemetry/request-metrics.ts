import type { ReplicaEvent } from "@quorate/replica";
import { Distribution } from "./distribution.ts";
import type { MetricRegistry, Sample } from "./registry.ts";

type OperationEvent = ReplicaEvent & { readonly kind: "operation" };

const kinds = ["read", "change"] as const;
const outcomes = ["applied", "not-applied", "unknown"] as const;
const prefix = "quorate_proposer";
const rounds = [0, 1, 2, 3, 4, 6, 8, 12, 16, 32];

/**
 * Per-operation metrics. They are plain counters, formatted on each scrape: the registry's label lookup per sample would
 * cost about 5% of a read.
 */
export class RequestMetrics {
  readonly #ended = { read: zeroOutcomeCounts(), change: zeroOutcomeCounts() };
  readonly #seconds: Record<OperationEvent["operation"], Distribution>;
  readonly #rounds = { read: new Distribution(rounds), change: new Distribution(rounds) };

  constructor(registry: MetricRegistry, durations: readonly number[]) {
    this.#seconds = { read: new Distribution(durations), change: new Distribution(durations) };
    const ended = this.#ended;
    const collectSamples = (): Sample[] =>
      kinds.flatMap((op) => outcomes.map((outcome): Sample => [{ op, outcome }, ended[op][outcome]]));
    registry.addScrapedCounter(
      `${prefix}_requests_total`,
      "Completed operations by outcome, including readiness probes",
      collectSamples,
      ["op", "outcome"],
    );
    const countUnknownOutcomes = (): number => ended.read.unknown + ended.change.unknown;
    registry.addScrapedCounter(
      `${prefix}_outcome_unknown_total`,
      "Operations that ended with an unknown outcome",
      countUnknownOutcomes,
    );
  }

  observe({ operation, outcome, durationMs, rounds: count }: OperationEvent): void {
    this.#ended[operation][outcome]++;
    this.#seconds[operation].observe(durationMs / 1_000);
    this.#rounds[operation].observe(count);
  }

  /** Formats the request histograms, which are not in the registry, as Prometheus text. */
  formatHistograms(): string {
    const formatHistogram = (
      name: string,
      help: string,
      of: Record<OperationEvent["operation"], Distribution>,
    ): string =>
      [
        `# HELP ${prefix}_${name} ${help}`,
        `# TYPE ${prefix}_${name} histogram`,
        ...kinds.flatMap((op) => of[op].toPrometheusLines(`${prefix}_${name}`, `op="${op}"`)),
        "",
      ].join("\n");
    const seconds = formatHistogram(
      "request_duration_seconds",
      "Latency of operations, including readiness probes",
      this.#seconds,
    );
    return `${seconds}\n${formatHistogram("rounds_per_request", "Paxos rounds per operation; more than 2 indicates that several nodes write the same keys", this.#rounds)}`;
  }
}

function zeroOutcomeCounts(): Record<OperationEvent["outcome"], number> {
  return { applied: 0, "not-applied": 0, unknown: 0 };
}
