import { Counter, Gauge, type Metric, Registry } from "prom-client";
import { Distribution } from "./distribution.ts";

/** One value of a metric with labels. */
export type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];

/** The current value of a metric: a number, or labelled samples. An empty list leaves the metric without samples. */
type Reading = number | readonly Sample[];

/** A Prometheus registry that also creates its metrics. */
export class MetricRegistry extends Registry {
  /** Adds a gauge that is read on each scrape. */
  addGauge(name: string, help: string, read: () => Reading | Promise<Reading>, labelNames: string[] = []): void {
    new Gauge({
      name,
      help,
      labelNames,
      registers: [this],
      async collect() {
        const samples = samplesOf(await read());
        this.reset();
        // A reset leaves a zero sample in a gauge without labels.
        this.remove({});
        for (const [labels, value] of samples) this.set(labels, value);
      },
    });
  }

  /** Adds a counter that is kept elsewhere, and read on each scrape. */
  addScrapedCounter(name: string, help: string, read: () => Reading, labelNames: string[] = []): void {
    new Counter({
      name,
      help,
      labelNames,
      registers: [this],
      collect() {
        this.reset();
        for (const [labels, value] of samplesOf(read())) this.inc(labels, value);
      },
    });
  }

  addCounter<Label extends string>(name: string, help: string, labelNames: Label[] = []): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: [this] });
  }

  /** Adds a histogram for frequent samples. That of prom-client looks up its labels for each. */
  addDistribution(name: string, help: string, bounds: readonly number[]): Distribution {
    const distribution = new Distribution(bounds);
    this.addHistogram(name, help, [[{}, distribution]]);
    return distribution;
  }

  /** Like {@link addDistribution}, with one distribution for each set of labels. */
  addHistogram(name: string, help: string, series: readonly (readonly [labels: Sample[0], Distribution])[]): void {
    const metric = { name, help, type: "histogram", aggregator: "sum" };
    const get = async () => ({ ...metric, values: series.flatMap(([labels, each]) => each.toSamples(name, labels)) });
    this.registerMetric({ ...metric, get, reset() {} } as unknown as Metric);
  }
}

function samplesOf(reading: Reading): readonly Sample[] {
  return typeof reading === "number" ? [[{}, reading]] : reading;
}
