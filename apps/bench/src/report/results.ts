import type { CellResult, Sample } from "../samples/sample.ts";
import { maxOfSeries, divideSeries, type Series, metricSeries } from "../samples/statistics.ts";

/** The samples of a run, by cell. */
export type Results = ReadonlyMap<string, readonly Sample[]>;

/** Indexes results by cell. If a cell occurs twice, the later result wins. */
export function indexByCell(cells: readonly CellResult[]): Results {
  return new Map(cells.map(({ cell, samples }) => [cell, samples]));
}

/** Computes a value for each repetition; empty if the cells were not measured. */
export type Query = (results: Results) => Series;

/** Returns a query for one metric of one contender (a system with its load generator) in a benchmark cell. */
export function metricQuery(cell: string, contender: string, name = "perSecond"): Query {
  return (results) => metricSeries(results.get(cell) ?? [], contender, name);
}

export function ratioQuery(measured: Query, against: Query): Query {
  return (results) => divideSeries(measured(results), against(results));
}

/** A contender's metric as a multiple of the same metric of another contender in the cell. */
export function ratioToBaseline(cell: string, contender: string, baseline: string, name?: string): Query {
  return ratioQuery(metricQuery(cell, contender, name), metricQuery(cell, baseline, name));
}

/** A contender's metric as a multiple of another of its metrics in the cell. */
export function ratioOfMetrics(cell: string, contender: string, name: string, baselineName: string): Query {
  return ratioQuery(metricQuery(cell, contender, name), metricQuery(cell, contender, baselineName));
}

/** The highest throughput of these contenders in each repetition. */
export function maxThroughput(cell: string, contenders: readonly string[]): Query {
  return (results) => maxOfSeries(contenders.map((contender) => metricQuery(cell, contender)(results)));
}
