import type { Sample } from "./sample.ts";

/** Returns undefined for an empty list. */
export function median(numbers: readonly number[]): number | undefined {
  const sorted = numbers.toSorted((one, other) => one - other);
  const [low, high] = [sorted[Math.floor((sorted.length - 1) / 2)], sorted[Math.floor(sorted.length / 2)]];
  return low === undefined || high === undefined ? undefined : (low + high) / 2;
}

/** A value for each repetition. */
export type Series = ReadonlyMap<number, number>;

/** The values of one metric of one contender, by repetition. */
export function metricSeries(samples: readonly Sample[], contender: string, metric: string): Series {
  const values = new Map<number, number>();
  for (const { contender: name, repetition, metrics } of samples) {
    const value = metrics[metric];
    if (name === contender && value !== undefined) values.set(repetition, value);
  }
  return values;
}

/** The median of one metric of one contender. */
export function medianOf(samples: readonly Sample[], contender: string, metric: string): number | undefined {
  return median([...metricSeries(samples, contender, metric).values()]);
}

/** Divides one series by another, repetition by repetition; repetitions that one of them lacks are left out. */
export function divideSeries(measured: Series, against: Series): Series {
  const ratios = new Map<number, number>();
  for (const [repetition, value] of measured) {
    const divisor = against.get(repetition);
    if (divisor !== undefined) ratios.set(repetition, value / divisor);
  }
  return ratios;
}

/** Sums the failed operations of samples or reports, by error. */
export function sumErrors(samples: readonly Pick<Sample, "errors">[]): Readonly<Record<string, number>> {
  const sums: Record<string, number> = {};
  for (const { errors } of samples) {
    for (const [label, count] of Object.entries(errors)) sums[label] = (sums[label] ?? 0) + count;
  }
  return sums;
}

/** The total number of failed operations. */
export function countErrors(errors: Sample["errors"]): number {
  return Object.values(errors).reduce((sum, count) => sum + count, 0);
}
