import { contenderName, type Sample } from "../samples/sample.ts";
import { divideSeries, median, medianOf, metricSeries, type Series, sumErrors } from "../samples/statistics.ts";
import { type Figure, type Goal, goals, memberGoals } from "./goals.ts";

/** The samples of a run, by cell. */
type Samples = ReadonlyMap<string, readonly Sample[]>;

/** The headings of the metrics that most cells have. */
const columns = {
  perSecond: "ops/s",
  coldPerSecond: "cold",
  p50Ms: "p50",
  p99Ms: "p99",
  longestGapMs: "max gap",
  nodeMicros: "CPU µs/op",
  residentMiB: "memory",
  rounds: "rounds/op",
  syncs: "syncs/op",
  frames: "frames/op",
  messages: "msgs/op",
  addedKeys: "keys/op",
};
const comparedMetrics = ["perSecond", "p99Ms", "nodeMicros", "residentMiB"] as const;
/** Metrics that have no row or column of their own. */
const minorMetrics = ["failed", "retries", "generatorCores", "meanMs", "p90Ms", "maxMs", "anonymousMiB", "largestMiB"];
const progressMetrics = ["perSecond", "p50Ms", "p99Ms", "longestPauseMs", "capacity", "offered", "goodput"];

/** Formats a sample as a progress line. */
export function formatSample(cell: string, { contender, repetition, metrics, errors }: Sample): string {
  const shown = Object.entries(metrics).filter(([name]) => progressMetrics.includes(name));
  const figures = [...shown, ...Object.entries(errors)].map(([name, value]) => `${name} ${formatNumber(value)}`);
  return [`${cell} ${repetition}`, contender, ...figures].join("  ");
}

/** Formats the medians, the ratios of the first system to the others, the goals, and the failed operations. */
export function formatReport(samples: Samples, systems: readonly string[]): string {
  return [loadRows, scenarioRows, ratioRows, goalRows, errorRows]
    .map((rowsOf) => rowsOf(samples, systems))
    .filter((rows) => rows.length > 1)
    .map(formatTable)
    .join("\n\n");
}

function loadRows(samples: Samples): string[][] {
  const rows = groupByContender(samples).flatMap(({ cell, contender, own }) => {
    const medians = Object.keys(columns).map((metric) => formatMetric(metric, medianOf(own, contender, metric)));
    return medians.some((text) => text !== "") ? [[cell, contender, ...medians]] : [];
  });
  return [["cell", "system", ...Object.values(columns)], ...rows];
}

function scenarioRows(samples: Samples): string[][] {
  const rows = groupByContender(samples).flatMap(({ cell, contender, own }) =>
    [...new Set(own.flatMap(({ metrics }) => Object.keys(metrics)))]
      .filter((metric) => !(metric in columns) && !minorMetrics.includes(metric))
      .map((metric) => [cell, contender, metric, formatMetric(metric, medianOf(own, contender, metric))]),
  );
  return [["cell", "system", "metric", "median"], ...rows];
}

function ratioRows(samples: Samples, [subject = "", ...peers]: readonly string[]): string[][] {
  const rows = [...samples.keys()].flatMap((cell) =>
    peers.flatMap((system) => {
      const ratios = comparedMetrics.map((metric) => evaluate(samples, subject, { cell, metric, over: { system } }));
      return ratios.some(({ size }) => size > 0) ? [[cell, system, ...ratios.map(formatSpread)]] : [];
    }),
  );
  return [[`ratios of ${subject}: median (min-max)`, "to", ...comparedMetrics.map((name) => columns[name])], ...rows];
}

function goalRows(samples: Samples, systems: readonly string[]): string[][] {
  const rows = (systems[0] === "member" ? memberGoals : goals).flatMap((goal) => {
    const { cell, variant, metric = "perSecond", over = {}, min, max } = goal;
    const title = [`${contenderName(cell, variant)}: ${metric}`, ...Object.values(over)].join(" vs ");
    const bound = min ?? max;
    return (bound === undefined ? systems : systems.slice(0, 1)).flatMap((system) => {
      const series = evaluate(samples, system, goal);
      const value = median([...series.values()]);
      if (value === undefined || system === over.system) return [];
      const row = [title, system, formatSpread(series)];
      if (bound === undefined) return [row];
      const [sense, isMet] = min === undefined ? ["at most", value <= bound] : ["at least", value >= bound];
      return [[...row, `${sense} ${formatNumber(bound)}`, isMet ? "met" : "MISSED"]];
    });
  });
  return [["figure", "system", "median (min-max)", "goal", "result"], ...rows];
}

function errorRows(samples: Samples): string[][] {
  const rows = groupByContender(samples).flatMap(({ cell, contender, own }) =>
    Object.entries(sumErrors(own)).map(([label, count]) => [cell, contender, label, String(count)]),
  );
  return [["failed operations", "system", "error", "count"], ...(rows.length === 0 ? [["none"]] : rows)];
}

function groupByContender(samples: Samples) {
  return [...samples].flatMap(([cell, all]) =>
    [...Map.groupBy(all, ({ contender }) => contender)].map(([contender, own]) => ({ cell, contender, own })),
  );
}

function evaluate(samples: Samples, subject: string, { over, ...figure }: Goal): Series {
  const seriesOf = ({ cell, system = subject, variant, metric = "perSecond" }: Figure): Series =>
    metricSeries(samples.get(cell) ?? [], contenderName(system, variant), metric);
  return over === undefined ? seriesOf(figure) : divideSeries(seriesOf(figure), seriesOf({ ...figure, ...over }));
}

function formatSpread(series: Series): string {
  const values = [...series.values()];
  const middle = median(values);
  if (middle === undefined) return "";
  return `${formatNumber(middle)} (${formatNumber(Math.min(...values))}-${formatNumber(Math.max(...values))})`;
}

/** Formats a table whose first row is the header. The first column is left-aligned, the others right-aligned. */
function formatTable(rows: readonly (readonly string[])[]): string {
  const [head, ...body] = rows;
  if (head === undefined) return "";
  const widths = head.map((_, column) => Math.max(...rows.map((row) => (row[column] ?? "").length)));
  const formatRow = (row: readonly string[]): string =>
    widths
      .map((width, column) => (column === 0 ? (row[0] ?? "").padEnd(width) : (row[column] ?? "").padStart(width)))
      .join("  ")
      .trimEnd();
  return [formatRow(head), widths.map((width) => "-".repeat(width)).join("  "), ...body.map(formatRow)].join("\n");
}

/** Formats a number with thousands separators, two decimals below 10, and one below 100. */
function formatNumber(value: number): string {
  const digits = Math.abs(value) < 10 ? 2 : Math.abs(value) < 100 ? 1 : 0;
  return value.toLocaleString("en-US", {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
    signDisplay: "negative",
  });
}

/** Formats a value with the unit that the metric's name ends in. Empty if it was not measured. */
function formatMetric(name: string, value: number | undefined): string {
  if (value === undefined) return "";
  return formatNumber(value) + (name.endsWith("Ms") ? " ms" : name.endsWith("MiB") ? " MiB" : "");
}
