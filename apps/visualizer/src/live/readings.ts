import { type Buckets, type Metrics, bucketsOf, quantileBetween, sumSamples } from "./metrics.ts";

/** A snapshot of a node's cumulative counters. */
export interface Reading {
  readonly atMs: number;
  readonly counters: Readonly<Record<Counter, number>>;
  readonly durations: Readonly<Record<Duration, Buckets>>;
}

type Counter = "changes" | "reads" | "refused" | "unknown" | "syncs" | "frames" | "messages" | "conflicts";
type Duration = "change" | "read" | "sync";

/** One data point of the plots: rates per second and durations in seconds; null where there is no data. */
export interface DataPoint {
  readonly atMs: number;
  readonly rates: Readonly<Record<Counter, number>> | null;
  readonly durations: Readonly<Record<Duration, Quantiles>>;
}

export interface Quantiles {
  readonly p50: number | null;
  readonly p99: number | null;
}

/** How far back the plots reach. */
export const historyMs: number = 10 * 60 * 1_000;

/** The maximum number of data points kept, even if the local clock jumps. */
const dataPointsMax = 700;

/** The window for latency quantiles. A single second may contain too few observations. */
export const durationsMs = 10_000;

/** Readings further apart than this leave a gap in the plots, because the page was not polling. */
export const gapMs = 5_000;

/** The bounded history of a node's readings. */
export interface MetricsHistory {
  /** Oldest first, covering only the latency window. */
  readonly readings: readonly Reading[];
  readonly dataPoints: readonly DataPoint[];
}

export const emptyHistory: MetricsHistory = { readings: [], dataPoints: [] };

/** Extracts the plotted values from a node's metrics. */
export function extractReading(metrics: Metrics, atMs: number): Reading {
  const requestCount = (labels: Readonly<Record<string, string>>) =>
    sumSamples(metrics, "quorate_proposer_requests_total", labels);
  const durationOf = (op: string) => bucketsOf(metrics, "quorate_proposer_request_duration_seconds", { op });
  return {
    atMs,
    counters: {
      changes: requestCount({ op: "change", outcome: "applied" }),
      // The node's own readiness reads are not client calls.
      reads: requestCount({ op: "read", outcome: "applied" }) - sumSamples(metrics, "quorate_proposer_probes_total"),
      refused: requestCount({ outcome: "not-applied" }),
      unknown: requestCount({ outcome: "unknown" }),
      syncs: sumSamples(metrics, "quorate_disk_batch_fsync_duration_seconds_count"),
      frames: sumSamples(metrics, "quorate_network_frame_messages_count"),
      messages: sumSamples(metrics, "quorate_network_frame_messages_sum"),
      conflicts: sumSamples(metrics, "quorate_proposer_conflicts_total"),
    },
    durations: {
      change: durationOf("change"),
      read: durationOf("read"),
      sync: bucketsOf(metrics, "quorate_disk_batch_fsync_duration_seconds"),
    },
  };
}

/** Adds a reading to the history. A node restart or a pause in polling leaves a gap in the plots. */
export function appendReading({ readings, dataPoints }: MetricsHistory, reading: Reading): MetricsHistory {
  const before = readings.at(-1);
  const kept = dataPoints.filter(({ atMs }) => atMs > reading.atMs - historyMs).slice(1 - dataPointsMax);
  if (before === undefined || !isContinuation(before, reading)) {
    return { readings: [reading], dataPoints: before === undefined ? kept : [...kept, emptyDataPoint(reading.atMs)] };
  }
  const recent = readings.filter(({ atMs }) => atMs >= reading.atMs - durationsMs);
  return { readings: [...recent, reading], dataPoints: [...kept, dataPointOf(recent[0] ?? before, before, reading)] };
}

function isContinuation(before: Reading, { atMs, counters }: Reading): boolean {
  const elapsedMs = atMs - before.atMs;
  if (elapsedMs <= 0 || elapsedMs > gapMs) return false;
  // Counters never decrease within one process.
  return counterNames(counters).every((name) => counters[name] >= before.counters[name]);
}

function dataPointOf(oldest: Reading, before: Reading, { atMs, counters, durations }: Reading): DataPoint {
  const seconds = (atMs - before.atMs) / 1_000;
  const computeRate = (name: Counter): readonly [Counter, number] => [
    name,
    (counters[name] - before.counters[name]) / seconds,
  ];
  const computeQuantiles = (name: Duration): Quantiles => ({
    p50: quantileBetween(oldest.durations[name], durations[name], 0.5),
    p99: quantileBetween(oldest.durations[name], durations[name], 0.99),
  });
  const isRead = counters.reads > oldest.counters.reads;
  return {
    atMs,
    rates: Object.fromEntries(counterNames(counters).map(computeRate)) as Record<Counter, number>,
    durations: {
      change: computeQuantiles("change"),
      read: isRead ? computeQuantiles("read") : none,
      sync: computeQuantiles("sync"),
    },
  };
}

const none: Quantiles = { p50: null, p99: null };

function emptyDataPoint(atMs: number): DataPoint {
  return { atMs, rates: null, durations: { change: none, read: none, sync: none } };
}

function counterNames(counters: Reading["counters"]): readonly Counter[] {
  return Object.keys(counters) as Counter[];
}
