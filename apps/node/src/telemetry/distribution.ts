/** One line of a histogram, in the form that prom-client collects. */
export interface HistogramSample {
  readonly metricName: string;
  readonly labels: Readonly<Record<string, number | string>>;
  readonly value: number;
}

/** A histogram that neither allocates nor looks up labels per sample, because every operation records several. */
export class Distribution {
  readonly #bounds: readonly number[];
  readonly #counts: number[];
  #sum = 0;

  /** `bounds` are the inclusive upper bounds of the buckets; a last, unbounded bucket is added. */
  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = Array.from({ length: bounds.length + 1 }, () => 0);
  }

  observe(value: number): void {
    let index = 0;
    while (index < this.#bounds.length && value > (this.#bounds[index] as number)) index++;
    (this.#counts[index] as number)++;
    this.#sum += value;
  }

  /** Returns the samples of a Prometheus histogram. */
  toSamples(name: string, labels: Readonly<Record<string, string>>): readonly HistogramSample[] {
    let total = 0;
    const buckets = this.#counts.map((count, index) => {
      total += count;
      return { metricName: `${name}_bucket`, labels: { le: this.#bounds[index] ?? "+Inf", ...labels }, value: total };
    });
    const [sum, count] = [`${name}_sum`, `${name}_count`];
    return [...buckets, { metricName: sum, labels, value: this.#sum }, { metricName: count, labels, value: total }];
  }
}
