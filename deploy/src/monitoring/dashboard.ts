import { metricDescriptions } from "./manual.ts";
import { type Panel, buildRows } from "./panels.ts";

const datasource = { type: "prometheus", uid: "${datasource}" };
const columns = 3;
const size = { w: 24 / columns, h: 7 };

/** Returns the dashboard in Grafana's import format. */
export function buildDashboard(): object {
  let y = 0;
  const panels = buildRows(metricDescriptions.keys()).flatMap(([title, all]) => {
    const row = { type: "row", title, collapsed: false, gridPos: { x: 0, y, w: 24, h: 1 }, panels: [] };
    const below = y + 1;
    y = below + Math.ceil(all.length / columns) * size.h;
    return [row, ...all.map((panel, index) => renderPanel(panel, index, below))];
  });
  return {
    uid: "quorate",
    title: "quorate",
    tags: ["quorate"],
    schemaVersion: 39,
    editable: true,
    refresh: "30s",
    time: { from: "now-1h", to: "now" },
    timezone: "browser",
    graphTooltip: 1,
    templating: {
      list: [
        { name: "datasource", label: "Prometheus", type: "datasource", query: "prometheus" },
        templateVariable("job", "label_values(quorate_build_info, job)"),
        templateVariable("instance", 'label_values(quorate_build_info{job=~"$job"}, instance)'),
      ],
    },
    panels: panels.map((panel, index) => ({ id: index + 1, ...panel })),
  };
}

function renderPanel({ title, metric, queries, unit = "short" }: Panel, index: number, below: number): object {
  const gridPos = { x: (index % columns) * size.w, y: below + Math.floor(index / columns) * size.h, ...size };
  return {
    type: "timeseries",
    title,
    description: metricDescriptions.get(metric),
    datasource,
    gridPos,
    fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
    options: { legend: { displayMode: "list", placement: "bottom" }, tooltip: { mode: "multi", sort: "desc" } },
    targets: queries.map(([legendFormat, expr], query) => ({
      refId: String.fromCodePoint(65 + query),
      datasource,
      expr,
      legendFormat,
    })),
  };
}

function templateVariable(name: string, query: string): object {
  const all = { includeAll: true, multi: true, allValue: ".*", current: { text: "All", value: "$__all" } };
  return { name, type: "query", datasource, definition: query, query: { query, refId: name }, refresh: 2, ...all };
}
