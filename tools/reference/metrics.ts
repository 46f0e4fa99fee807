import { createIdleMetrics } from "../../apps/node/src/telemetry/metrics.test-support.ts";
import { code, renderPage, escapeMarkdown, renderTable } from "./markdown.ts";

/** The reference of metrics, from a scrape of a node that has not started. */
export async function renderMetricsPage(): Promise<string> {
  const metrics = createIdleMetrics({ isScraped: false });
  const scrape = await metrics.text();
  // A metric without samples shows no labels in a scrape, and the histograms declare none.
  const labelsOf = (name: string): readonly string[] => {
    const declared = metrics.registry.getSingleMetric(name) as { labelNames?: string[] } | undefined;
    const sample = new RegExp(`^${name}_count\\{(.*)\\}`, "m").exec(scrape)?.[1] ?? "";
    return declared?.labelNames ?? sample.match(/\w+(?==")/g) ?? [];
  };
  const rows = [...scrape.matchAll(/^# HELP (\w+) (.*)\n# TYPE \1 (\w+)$/gm)]
    .map(([, name = "", help = "", type = ""]) => [
      code(name),
      type,
      labelsOf(name).map(code).join(", "),
      escapeMarkdown(help),
    ])
    .toSorted(([a = ""], [b = ""]) => (a < b ? -1 : 1));
  return renderPage([
    "# Metrics",
    "`GET /metrics` serves these and the standard Node.js process metrics in Prometheus format. See also [Monitoring](../operations/monitoring.md).",
    renderTable(["Metric", "Type", "Labels", "Description"], rows),
  ]);
}
