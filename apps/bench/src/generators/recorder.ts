import { build, type Histogram } from "hdr-histogram-js";
import type { Metrics } from "../samples/sample.ts";
import { countErrors } from "../samples/statistics.ts";
import type { LoadReport } from "./load.ts";

const MICROSECONDS = 1_000;

/** Records the results of a load's loops. All times are in milliseconds, on one clock. */
export type Recorder = ReturnType<typeof createRecorder>;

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
export function createRecorder(loops: number, startedAt: number) {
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
    /** Records an operation that started, or was due to start, at `startedAt`. */
    recordSuccess(loop: number, startedAt: number, now: number, retries: number) {
      if (hasEnded) return;
      interval.operations += 1;
      interval.retries += retries;
      interval.histogram.recordValue(Math.max(1, Math.round((now - startedAt) * MICROSECONDS)));
      recordGap(loop, now);
      lastAt[loop] = now;
      anyAt = now;
    },
    recordFailure(error: unknown) {
      const label = errorLabel(error);
      interval.errors[label] = (interval.errors[label] ?? 0) + 1;
    },
    /** Ends the current interval and starts the next. */
    startInterval(now: number) {
      if (hasEnded) return;
      closeInterval(now);
      interval = newInterval(now);
      intervals.push(interval);
    },
    /** Ends the last interval. Later failures still count in it; later successes do not. */
    end(now: number) {
      closeInterval(now);
      hasEnded = true;
    },
    /** One report per interval. */
    reports: () => [buildReport(intervals[0]), ...intervals.slice(1).map(buildReport)] as const,
  };
}

/** Converts a report to the metrics of a sample. */
export function reportToMetrics(report: LoadReport): Metrics & { readonly perSecond: number } {
  const { operations, seconds, errors, retries = 0, longestGapMs, cpuSeconds, latencies } = report;
  return {
    perSecond: operations / seconds,
    failed: countErrors(errors),
    retries,
    longestGapMs,
    ...(cpuSeconds !== undefined && { generatorCores: cpuSeconds / seconds }),
    ...(operations > 0 && latencies),
  };
}

/** The label under which a failure is counted: quorate's reason and outcome, the gRPC code, or the message. */
export function errorLabel(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { reason, outcome, code } = error as { reason?: string; outcome?: string; code?: string | number };
  if (reason !== undefined && outcome !== undefined) return `${reason} (${outcome})`;
  // The message of a timeout in grpc-js ends with details that differ for every call.
  return code === undefined ? error.message.replace(/ after [\d.]+s,.*/, "") : `gRPC ${code}`;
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
  const at = (percentile: number): number => interval.histogram.getValueAtPercentile(percentile) / MICROSECONDS;
  const meanMs = interval.histogram.mean / MICROSECONDS;
  const latencies = { meanMs, p50Ms: at(50), p90Ms: at(90), p99Ms: at(99), maxMs: at(100) };
  return { operations, seconds, errors, retries, longestGapMs, longestSilenceMs, cpuSeconds, latencies };
}
