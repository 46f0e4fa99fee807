import { contenders } from "../workloads/contenders.ts";
import type { Results } from "./results.ts";
import { median, metricSeries } from "../samples/statistics.ts";
import { type Bar, type BarGroup, renderSvg } from "./svg.ts";

const colors: Readonly<Record<string, string>> = {
  [contenders.quorateH2load]: "#8fb8de",
  [contenders.quorateUnary]: "#4f8fc7",
  [contenders.quorateSession]: "#1b5e9b",
  [contenders.etcdH2load]: "#f0b27a",
  [contenders.etcdH2loadAlone]: "#f7d3b0",
  [contenders.etcdUnary]: "#ca6f1e",
};

/** The chart of a run: each contender's throughput, grouped by cell. */
export function renderChart(results: Results): string {
  const groups = [...results].flatMap(([cell, samples]): BarGroup[] => {
    const bars = Object.entries(colors).flatMap(([label, color]): Bar[] => {
      const values = [...metricSeries(samples, label, "perSecond").values()];
      const value = median(values);
      if (value === undefined) return [];
      return [{ label, value, least: Math.min(...values), most: Math.max(...values), color }];
    });
    return bars.length === 0 ? [] : [{ title: cell, bars }];
  });
  return renderSvg("operations per second: median, minimum and maximum", groups);
}
