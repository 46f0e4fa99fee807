import { limits } from "../limits/cell.ts";
import { idleId } from "../scenarios/messages.ts";
import { contenders } from "../workloads/contenders.ts";
import { formatDuration, formatPercent, formatRate, formatRatio } from "./numbers.ts";
import { type Results, maxThroughput } from "./results.ts";
import type { Sample } from "../samples/sample.ts";
import { sumErrors, median, medianOf, divideSeries, metricSeries } from "../samples/statistics.ts";
import { formatTable } from "./table.ts";
import type { Target, Verdict } from "./targets.ts";

/** The number of replicas: each value is written to three disks. */
const COPIES = 3;
const NONE = "-";

/** Formats a sample as a progress line. */
export function formatSample(cell: string, { contender, repetition, metrics, errors }: Sample): string {
  const numbers = Object.entries(metrics)
    .filter(([name, value]) => shown.has(name) && !(name === "retries" && value === 0))
    .map(([name, value]) => formatMetric(name, value));
  const failures = Object.entries(errors).map(([label, count]) => `${count} ${label}`);
  return [`${cell} ${repetition}`, contender, ...numbers, ...failures].join("  ");
}

const shown = new Set(["perSecond", "p50Ms", "p99Ms", "meanMs", "retries"]);

/** The medians of every throughput cell: a row for each contender. */
export function formatThroughputTable(results: Results): string {
  const head = [
    "cell",
    "contender",
    "per second",
    "vs etcd",
    "p50",
    "p99",
    "mean",
    "max gap",
    "CPU µs/op",
    "rounds/op",
    "syncs/op",
    "of limit",
    "failed",
  ];
  const rows = [...results]
    .filter(([cell]) => isThroughput(cell))
    .flatMap(([cell, samples]) =>
      contenderNames(samples).map((contender) => buildThroughputRow(results, cell, samples, contender)),
    );
  return rows.length === 0 ? "" : formatTable([head, ...rows]);
}

/** The medians of all other cells: a row for each metric. */
export function formatMetricsTable(results: Results): string {
  const rows = [...results]
    .filter(([cell]) => !isThroughput(cell))
    .flatMap(([cell, samples]) =>
      contenderNames(samples).flatMap((contender) =>
        metricNames(samples, contender)
          .filter((metric) => !minor.has(metric))
          .map((metric) => {
            const value = medianOf(samples, contender, metric);
            return [cell, contender, value === undefined ? NONE : formatMetric(metric, value)];
          }),
      ),
    );
  return rows.length === 0 ? "" : formatTable([["cell", "contender", "median"], ...rows]);
}

/** Formats the verdicts. Targets that were not measured are only counted. */
export function formatVerdicts(verdicts: readonly Verdict[]): string {
  const rows = verdicts.flatMap(({ target, value, repetitions, verdict }) => {
    if (value === undefined) return [];
    return [[target.measure, formatWithUnit(target.unit, value), formatBound(target), String(repetitions), verdict]];
  });
  const missing = verdicts.length - rows.length;
  const rest =
    missing === 0 ? "" : `${missing} targets were not evaluated, because their cells or baselines were not measured.`;
  const shown =
    rows.length === 0 ? "" : formatTable([["target", "median", "required", "repetitions", "verdict"], ...rows]);
  return [shown, rest].filter((part) => part !== "").join("\n\n");
}

/** The failed operations of a run; empty if there are none. */
export function formatErrors(results: Results): string {
  return [...results]
    .flatMap(([cell, samples]) =>
      contenderNames(samples).flatMap((contender) =>
        Object.entries(sumErrors(samples.filter((sample) => sample.contender === contender))).map(
          ([label, count]) => `${cell}  ${contender}: ${count} ${label}`,
        ),
      ),
    )
    .join("\n");
}

function isThroughput(cell: string): boolean {
  return /^(put|get|modify|mixed|hot|list|txn|shared|app|messages)\//.test(cell) && cell !== idleId;
}

/** Metrics that every load has, but that are secondary in these cells. They appear only in the JSON. */
const minor = new Set(["failed", "retries", "longestGapMs", "longestSilenceMs", "generatorCores", "meanMs", "p90Ms"]);

function buildThroughputRow(results: Results, cell: string, samples: readonly Sample[], contender: string): string[] {
  const value = (metric: string): number | undefined => medianOf(samples, contender, metric);
  const formatMedian = (metric: string, write: (value: number) => string): string => {
    const found = value(metric);
    return found === undefined ? NONE : write(found);
  };
  const { etcdH2load, etcdH2loadAlone, etcdUnary, etcd3Clients } = contenders;
  const etcd = maxThroughput(cell, [etcdH2load, etcdH2loadAlone, etcdUnary, etcd3Clients])(results);
  const ratio = median([...divideSeries(metricSeries(samples, contender, "perSecond"), etcd).values()]);
  return [
    cell,
    contender,
    formatMedian("perSecond", formatRate),
    ratio === undefined ? NONE : formatRatio(ratio),
    formatMedian("p50Ms", formatDuration),
    formatMedian("p99Ms", formatDuration),
    formatMedian("meanMs", formatDuration),
    formatMedian("longestGapMs", formatDuration),
    formatMedian("nodeMicros", (micros) => micros.toFixed(0)),
    formatMedian("rounds", (rounds) => rounds.toFixed(2)),
    formatMedian("syncs", (syncs) => syncs.toFixed(2)),
    formatShareOfLimit(results, cell, contender, value("perSecond")),
    formatMedian("failed", formatRate),
  ];
}

/**
 * Throughput as a share of its component limit: LevelDB (counting three replicas) for session writes, otherwise
 * grpc-js.
 */
function formatShareOfLimit(results: Results, cell: string, contender: string, perSecond: number | undefined): string {
  const [operation = "", , size = ""] = cell.split("/");
  const { limit, copies, name } = componentLimitFor(operation, contender);
  const most = medianOf(results.get(`limits/${size}`) ?? [], limit, "perSecond");
  return most === undefined || perSecond === undefined ? NONE : `${formatPercent((perSecond * copies) / most)} ${name}`;
}

function componentLimitFor(
  operation: string,
  contender: string,
): { readonly limit: string; readonly copies: number; readonly name: string } {
  if (contender !== contenders.quorateSession) {
    const limit = contender.includes("h2load") ? limits.plain : limits.unary;
    return { limit, copies: 1, name: "unary" };
  }
  if (operation === "get" || operation === "mixed") return { limit: limits.stream, copies: 1, name: "stream" };
  return { limit: limits.batch(256), copies: COPIES, name: "LevelDB" };
}

function formatBound({ sense, required, aim, unit }: Target): string {
  return `${sense} ${formatWithUnit(unit, required)}${aim === undefined ? "" : `, aim ${formatWithUnit(unit, aim)}`}`;
}

function formatWithUnit(unit: Target["unit"], value: number): string {
  switch (unit) {
    case "x":
      return formatRatio(value);
    case "/s":
      return `${formatRate(value)}/s`;
    case "ms":
      return formatDuration(value);
    case "failed":
      return formatRate(value);
  }
}

function formatMetric(name: string, value: number): string {
  if (name === "perSecond") return `${formatRate(value)}/s`;
  const bare = name.replace(/(Ms|PerSecond|MiB)$/, "");
  if (name.endsWith("Ms")) return `${bare} ${formatDuration(value)}`;
  if (name.endsWith("PerSecond")) return `${bare} ${formatRate(value)}/s`;
  if (name.endsWith("MiB")) return `${bare} ${formatRate(value)} MiB`;
  return `${name} ${formatRate(value)}`;
}

function contenderNames(samples: readonly Sample[]): readonly string[] {
  return [...new Set(samples.map(({ contender }) => contender))];
}

function metricNames(samples: readonly Sample[], contender: string): readonly string[] {
  const own = samples.filter((sample) => sample.contender === contender);
  return [...new Set(own.flatMap(({ metrics }) => Object.keys(metrics)))];
}
