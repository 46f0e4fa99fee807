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

/** Combines two series repetition by repetition; repetitions that one of them lacks are left out. */
export function zipSeries(one: Series, other: Series, combine: (one: number, other: number) => number): Series {
  const combined = new Map<number, number>();
  for (const [repetition, value] of one) {
    const against = other.get(repetition);
    if (against !== undefined) combined.set(repetition, combine(value, against));
  }
  return combined;
}

/** Divides one series by another, repetition by repetition. */
export function divideSeries(measured: Series, against: Series): Series {
  return zipSeries(measured, against, (one, other) => one / other);
}

/** The maximum of several series in each repetition. */
export function maxOfSeries(all: readonly Series[]): Series {
  const best = new Map<number, number>();
  for (const one of all) {
    for (const [repetition, value] of one) best.set(repetition, Math.max(value, best.get(repetition) ?? value));
  }
  return best;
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
