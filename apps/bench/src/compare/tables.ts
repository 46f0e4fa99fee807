import { formatDuration, formatRate } from "../report/numbers.ts";
import { formatTable } from "../report/table.ts";
import type { Sample } from "../samples/sample.ts";
import {
  countErrors,
  divideSeries,
  median,
  medianOf,
  metricSeries,
  type Series,
  sumErrors,
} from "../samples/statistics.ts";
import { goals } from "./goals.ts";
import { workloadRatios } from "./workloads.ts";

/** The samples of a comparison, by workload. */
export type Samples = ReadonlyMap<string, readonly Sample[]>;

const twoDecimals = (value: number): string => (Math.round(value * 100) / 100).toFixed(2);

const columns: readonly (readonly [heading: string, metric: string, format: (value: number) => string])[] = [
  ["ops/s", "perSecond", formatRate],
  ["p50", "p50Ms", formatDuration],
  ["p99", "p99Ms", formatDuration],
  ["CPU µs/op", "nodeMicros", formatRate],
  ["rounds/op", "rounds", twoDecimals],
  ["syncs/op", "syncs", twoDecimals],
  ["frames/op", "frames", twoDecimals],
  ["msgs/op", "messages", twoDecimals],
  ["keys/op", "addedKeys", twoDecimals],
];

/** Formats the medians, the first system's relative throughput, the ratios between workloads, and the goals. */
export function formatComparison(samples: Samples, systems: readonly string[]): string {
  return [mediansRows, systemRatioRows, workloadRatioRows, goalRows]
    .map((rowsOf) => rowsOf(samples, systems))
    .filter((rows) => rows.length > 1)
    .map(formatTable)
    .join("\n\n");
}

function mediansRows(samples: Samples, systems: readonly string[]): string[][] {
  const rows = [...samples].flatMap(([id, all]) =>
    systems.map((system) => {
      const medians = columns.map(([, metric, format]) => {
        const value = medianOf(all, system, metric);
        return value === undefined ? "" : format(value);
      });
      const failed = countErrors(sumErrors(all.filter(({ contender }) => contender === system)));
      return [id, system, ...medians, String(failed)];
    }),
  );
  return [["cell", "system", ...columns.map(([heading]) => heading), "failed"], ...rows];
}

function systemRatioRows(samples: Samples, [subject = "", ...peers]: readonly string[]): string[][] {
  if (peers.length === 0) return [];
  const rows = [...samples].map(([id, all]) => {
    const throughputOf = (system: string): Series => metricSeries(all, system, "perSecond");
    return [id, ...peers.map((peer) => formatSpread(divideSeries(throughputOf(subject), throughputOf(peer))))];
  });
  return [[`throughput of ${subject}: median (min-max)`, ...peers.map((peer) => `vs ${peer}`)], ...rows];
}

function workloadRatioRows(samples: Samples, systems: readonly string[]): string[][] {
  const rows = workloadRatios
    .filter(({ of, to }) => samples.has(of) && samples.has(to))
    .map(({ title, metric, of, to }) => {
      const seriesOf = (id: string, system: string): Series => metricSeries(samples.get(id) ?? [], system, metric);
      return [
        title,
        ...systems.map((system) => formatSpread(divideSeries(seriesOf(of, system), seriesOf(to, system)))),
      ];
    });
  return [["ratio: median (min-max)", ...systems], ...rows];
}

function goalRows(samples: Samples, [subject = ""]: readonly string[]): string[][] {
  const rows = goals.flatMap(({ cell, peer, metric, ratio }) => {
    const seriesOf = (system: string): Series => metricSeries(samples.get(cell) ?? [], system, metric);
    const ratios = divideSeries(seriesOf(subject), seriesOf(peer));
    const measured = median([...ratios.values()]);
    if (measured === undefined || peer === subject) return [];
    const [name, bound, isMet] =
      metric === "p50Ms" ? ["p50", "at most", measured <= ratio] : ["throughput", "at least", measured >= ratio];
    return [
      [`${cell}: ${name} vs ${peer}`, `${bound} ${twoDecimals(ratio)}`, formatSpread(ratios), isMet ? "met" : "MISSED"],
    ];
  });
  return [[`goals of ${subject}`, "goal", "median (min-max)", "result"], ...rows];
}

function formatSpread(series: Series): string {
  const values = [...series.values()];
  const middle = median(values);
  if (middle === undefined) return "";
  return `${twoDecimals(middle)} (${twoDecimals(Math.min(...values))}-${twoDecimals(Math.max(...values))})`;
}
