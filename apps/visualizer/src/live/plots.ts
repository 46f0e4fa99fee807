import { formatDuration, formatQuantity } from "./format.ts";
import type { DataPoint } from "./readings.ts";
import { labels } from "./labels.ts";

/** A line of a plot. */
export interface Series {
  readonly name: string;
  /** A custom property of the theme. */
  readonly colour: string;
  /** Distinguishes lines without relying on colour. */
  readonly dashed: boolean;
  readonly valueOf: (dataPoint: DataPoint) => number | null;
}

/** A plot over time. */
export interface PlotSpec {
  readonly title: string;
  readonly series: readonly Series[];
  /** Formats a value with its unit. */
  readonly format: (value: number) => string;
}

function rateSeries(name: string, colour: string, of: keyof NonNullable<DataPoint["rates"]>, dashed = false): Series {
  return { name, colour, dashed, valueOf: ({ rates }) => rates && rates[of] };
}

function quantileSeries(name: string, colour: string, of: keyof DataPoint["durations"], which: "p50" | "p99"): Series {
  return { name, colour, dashed: which === "p99", valueOf: ({ durations }) => durations[of][which] };
}

/** The plots of the page. */
export const plots: readonly PlotSpec[] = [
  {
    title: labels.plots.operations,
    format: formatQuantity,
    series: [
      rateSeries(labels.plots.changes, "--accent", "changes"),
      rateSeries(labels.plots.reads, "--good", "reads"),
      rateSeries(labels.plots.refused, "--warn", "refused", true),
      rateSeries(labels.plots.unknown, "--bad", "unknown", true),
    ],
  },
  {
    title: labels.plots.latency,
    format: formatDuration,
    series: [
      quantileSeries(labels.plots.changeP50, "--accent", "change", "p50"),
      quantileSeries(labels.plots.changeP99, "--accent", "change", "p99"),
      quantileSeries(labels.plots.readP50, "--good", "read", "p50"),
      quantileSeries(labels.plots.readP99, "--good", "read", "p99"),
    ],
  },
  {
    title: labels.plots.work,
    format: formatQuantity,
    series: [
      rateSeries(labels.plots.syncs, "--accent", "syncs"),
      rateSeries(labels.plots.frames, "--good", "frames"),
      rateSeries(labels.plots.messages, "--muted", "messages", true),
      rateSeries(labels.plots.conflicts, "--bad", "conflicts", true),
    ],
  },
  {
    title: labels.plots.sync,
    format: formatDuration,
    series: [
      quantileSeries(labels.plots.p50, "--accent", "sync", "p50"),
      quantileSeries(labels.plots.p99, "--accent", "sync", "p99"),
    ],
  },
];

/** The plot data as columns: times in seconds, then the values of each series. */
export function columnsOf(
  { series }: PlotSpec,
  dataPoints: readonly DataPoint[],
): readonly (readonly (number | null)[])[] {
  return [dataPoints.map(({ atMs }) => atMs / 1_000), ...series.map(({ valueOf }) => dataPoints.map(valueOf))];
}

/** A text summary of the plot for screen readers. */
export function summaryOf({ title, series, format }: PlotSpec, dataPoints: readonly DataPoint[]): string {
  const parts = series.map(({ name, valueOf }) => {
    const values = dataPoints.map(valueOf).filter((value) => value !== null);
    const last = values.at(-1);
    if (last === undefined) return `${name} ${labels.plots.nothingYet}`;
    const [lowest, highest] = [Math.min(...values), Math.max(...values)];
    return labels.plots.summaryOf(name, format(last), format(lowest), format(highest));
  });
  return labels.plots.summary(title, parts);
}
