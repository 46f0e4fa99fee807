import { type Buckets, type Metrics, bucketsOf, quantileBetween, total } from "./metrics.ts";

/** A snapshot of a node's cumulative counters. */
export interface Reading {
  readonly atMs: number;
  readonly counters: Readonly<Record<Counter, number>>;
  readonly durations: Readonly<Record<Duration, Buckets>>;
}

type Counter = "changes" | "reads" | "refused" | "unknown" | "syncs" | "frames" | "messages" | "conflicts";
type Duration = "change" | "read" | "sync";

/** One data point of the plots: rates per second and durations in seconds; null where there is no data. */
export interface Moment {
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
const momentsMax = 700;

/** The window for latency quantiles. A single second may contain too few observations. */
export const durationsMs = 10_000;

/** Readings further apart than this leave a gap in the plots, because the page was not polling. */
export const gapMs = 5_000;

/** The bounded history of a node's readings. */
export interface Track {
  /** Oldest first, covering only the latency window. */
  readonly readings: readonly Reading[];
  readonly moments: readonly Moment[];
}

export const emptyTrack: Track = { readings: [], moments: [] };

/** Extracts the plotted values from a node's metrics. */
export function readingOf(metrics: Metrics, atMs: number): Reading {
  const requests = (labels: Readonly<Record<string, string>>) =>
    total(metrics, "quorate_proposer_requests_total", labels);
  const durationOf = (op: string) => bucketsOf(metrics, "quorate_proposer_request_duration_seconds", { op });
  return {
    atMs,
    counters: {
      changes: requests({ op: "change", outcome: "applied" }),
      // The node's own readiness reads are not client calls.
      reads: requests({ op: "read", outcome: "applied" }) - total(metrics, "quorate_proposer_probes_total"),
      refused: requests({ outcome: "not-applied" }),
      unknown: requests({ outcome: "unknown" }),
      syncs: total(metrics, "quorate_disk_batch_fsync_duration_seconds_count"),
      frames: total(metrics, "quorate_network_frame_messages_count"),
      messages: total(metrics, "quorate_network_frame_messages_sum"),
      conflicts: total(metrics, "quorate_proposer_conflicts_total"),
    },
    durations: {
      change: durationOf("change"),
      read: durationOf("read"),
      sync: bucketsOf(metrics, "quorate_disk_batch_fsync_duration_seconds"),
    },
  };
}

/** Adds a reading to the history. A node restart or a pause in polling leaves a gap in the plots. */
export function followed({ readings, moments }: Track, reading: Reading): Track {
  const before = readings.at(-1);
  const kept = moments.filter(({ atMs }) => atMs > reading.atMs - historyMs).slice(1 - momentsMax);
  if (before === undefined || !continues(before, reading)) {
    return { readings: [reading], moments: before === undefined ? kept : [...kept, nothingAt(reading.atMs)] };
  }
  const recent = readings.filter(({ atMs }) => atMs >= reading.atMs - durationsMs);
  return { readings: [...recent, reading], moments: [...kept, momentOf(recent[0] ?? before, before, reading)] };
}

function continues(before: Reading, { atMs, counters }: Reading): boolean {
  const passedMs = atMs - before.atMs;
  if (passedMs <= 0 || passedMs > gapMs) return false;
  // Counters never decrease within one process.
  return counterNames(counters).every((name) => counters[name] >= before.counters[name]);
}

function momentOf(oldest: Reading, before: Reading, { atMs, counters, durations }: Reading): Moment {
  const seconds = (atMs - before.atMs) / 1_000;
  const rate = (name: Counter): readonly [Counter, number] => [
    name,
    (counters[name] - before.counters[name]) / seconds,
  ];
  const quantiles = (name: Duration): Quantiles => ({
    p50: quantileBetween(oldest.durations[name], durations[name], 0.5),
    p99: quantileBetween(oldest.durations[name], durations[name], 0.99),
  });
  const isRead = counters.reads > oldest.counters.reads;
  return {
    atMs,
    rates: Object.fromEntries(counterNames(counters).map(rate)) as Record<Counter, number>,
    durations: { change: quantiles("change"), read: isRead ? quantiles("read") : none, sync: quantiles("sync") },
  };
}

const none: Quantiles = { p50: null, p99: null };

function nothingAt(atMs: number): Moment {
  return { atMs, rates: null, durations: { change: none, read: none, sync: none } };
}

function counterNames(counters: Reading["counters"]): readonly Counter[] {
  return Object.keys(counters) as Counter[];
}
