import { build, decodeFromCompressedBase64, encodeIntoCompressedBase64, type Histogram } from "hdr-histogram-js";
import type { LoadReport } from "./load.ts";

const MICROSECONDS = 1_000;

/** Records the results of a load's loops. All times are in milliseconds, on one clock. */
export interface Recorder {
  /** Records an operation that started, or was due to start, at `startedAt`. */
  recordSuccess(loop: number, startedAt: number, now: number, retries: number): void;
  recordFailure(error: unknown): void;
  /** Ends the current interval and starts the next. */
  startInterval(now: number): void;
  /** Ends the last interval. Later failures still count in it; later successes do not. */
  end(now: number): void;
  /** One report per interval. */
  reports(): readonly [LoadReport, ...LoadReport[]];
}

interface Interval {
  readonly startedAt: number;
  readonly cpuStart: NodeJS.CpuUsage;
  readonly histogram: Histogram;
  readonly errors: Record<string, number>;
  operations: number;
  retries: number;
  longestGapMs: number;
  longestSilenceMs: number;
  /** The length of the interval. Like the CPU time, it is 0 until the interval ends. */
  seconds: number;
  cpuSeconds: number;
}

/** Creates a recorder whose first interval begins at `startedAt`. */
export function createRecorder(loops: number, startedAt: number): Recorder {
  const lastAt = Array.from<number>({ length: loops }).fill(startedAt);
  let anyAt = startedAt;
  let hasEnded = false;
  let interval = newInterval(startedAt);
  const intervals: [Interval, ...Interval[]] = [interval];
  const recordGap = (loop: number, now: number): void => {
    interval.longestGapMs = Math.max(interval.longestGapMs, now - (lastAt[loop] ?? now));
    interval.longestSilenceMs = Math.max(interval.longestSilenceMs, now - anyAt);
  };
  const closeInterval = (now: number): void => {
    // For each loop that is still waiting, record the time since its last completed operation.
    for (const loop of lastAt.keys()) recordGap(loop, now);
    const { user, system } = process.cpuUsage(interval.cpuStart);
    interval.seconds = (now - interval.startedAt) / 1_000;
    interval.cpuSeconds = (user + system) / 1_000_000;
  };
  return {
    recordSuccess(loop, startedAt, now, retries) {
      if (hasEnded) return;
      interval.operations += 1;
      interval.retries += retries;
      interval.histogram.recordValue(Math.max(1, Math.round((now - startedAt) * MICROSECONDS)));
      recordGap(loop, now);
      lastAt[loop] = now;
      anyAt = now;
    },
    recordFailure(error) {
      const label = errorLabel(error);
      interval.errors[label] = (interval.errors[label] ?? 0) + 1;
    },
    startInterval(now) {
      if (hasEnded) return;
      closeInterval(now);
      interval = newInterval(now);
      intervals.push(interval);
    },
    end(now) {
      closeInterval(now);
      hasEnded = true;
    },
    reports: () => [buildReport(intervals[0]), ...intervals.slice(1).map(buildReport)],
  };
}

export interface Latencies {
  readonly meanMs: number;
  readonly p50Ms: number;
  readonly p90Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** Decodes the histogram of a report. */
export function decodeLatencies({ histogram }: LoadReport): Latencies {
  const decoded = decodeFromCompressedBase64(histogram);
  const percentileMs = (percentile: number): number => decoded.getValueAtPercentile(percentile) / MICROSECONDS;
  return {
    meanMs: decoded.mean / MICROSECONDS,
    p50Ms: percentileMs(50),
    p90Ms: percentileMs(90),
    p99Ms: percentileMs(99),
    maxMs: decoded.maxValue / MICROSECONDS,
  };
}

/** The label under which a failure is counted: quorate's reason and outcome, the gRPC code, or the message. */
export function errorLabel(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { reason, outcome, code } = error as { reason?: string; outcome?: string; code?: string | number };
  if (reason !== undefined && outcome !== undefined) return `${reason} (${outcome})`;
  return code === undefined ? error.message : `gRPC ${code}`;
}

function newInterval(startedAt: number): Interval {
  return {
    startedAt,
    cpuStart: process.cpuUsage(),
    histogram: build({ bitBucketSize: 32, numberOfSignificantValueDigits: 3 }),
    errors: {},
    operations: 0,
    retries: 0,
    longestGapMs: 0,
    longestSilenceMs: 0,
    seconds: 0,
    cpuSeconds: 0,
  };
}

function buildReport(interval: Interval): LoadReport {
  const { operations, seconds, errors, retries, longestGapMs, longestSilenceMs, cpuSeconds } = interval;
  const histogram = encodeIntoCompressedBase64(interval.histogram);
  return { operations, seconds, errors, retries, longestGapMs, longestSilenceMs, cpuSeconds, histogram };
}
