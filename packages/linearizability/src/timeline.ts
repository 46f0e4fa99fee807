import { describeOperation, describeViolation } from "./describe.ts";
import { splitHistory } from "./history.ts";
import { type Bar, type Layout, layOutTimeline } from "./layout.ts";
import { type Model, formatOperation, formatState } from "./model.ts";
import type { Operation } from "./operation.ts";
import type { Violation } from "./verdict.ts";

const barsMax = 500;
const columnWidth = 56;
const rowHeight = 30;
const barHeight = 22;
const nameWidth = 120;
const top = 28;
const characterWidth = 6.7;

/**
 * Renders a history or a violation as a standalone HTML page without scripts. Each client has a row, and each operation
 * is a bar from call to return, open-ended if its outcome is unknown. For a violation, colours mark the operations that
 * could be ordered, the counterexample and the operation that cannot be linearized.
 *
 * The time axis has one column per event and is not to scale. At most 500 operations are drawn, and the page states how
 * many are omitted. Throws a TypeError if the history is malformed.
 */
export function renderTimeline<State, Input, Output>(
  model: Model<State, Input, Output>,
  subject: Violation<State, Input, Output> | readonly Operation<Input, Output>[],
): string {
  if ("kind" in subject) return renderViolationPage(model, subject);
  splitHistory(model, subject);
  const styleOf = (operation: Operation<Input, Output>): BarStyle => ({
    classes: operation.outcome,
    title: [
      operation.client,
      ...(operation.key === undefined ? [] : [`on ${JSON.stringify(operation.key)}`]),
      describeOperation(model, operation),
    ].join(" "),
    label: formatOperation(model, operation.input, operation.output),
  });
  const shown = subject.toSorted((a, b) => a.call - b.call).slice(0, barsMax);
  const legend = renderLegend(["applied", "unknown", "not-applied"]);
  return renderPage(`History of ${subject.length} operations: ${model.name}`, [
    legend,
    renderOmittedCount(subject.length - shown.length),
    renderSvg(layOutTimeline(shown), styleOf),
  ]);
}

/** The style and label of a bar. */
interface BarStyle {
  readonly classes: string;
  readonly title: string;
  readonly label: string;
}

function renderViolationPage<State, Input, Output>(
  model: Model<State, Input, Output>,
  violation: Violation<State, Input, Output>,
): string {
  const { order, stuck, history, key } = violation;
  const part = new Set(violation.part);
  const positions = new Map(order.map(({ operation, state }, index) => [operation, { place: index + 1, state }]));
  const styleOf = (operation: Operation<Input, Output>): BarStyle => {
    const placed = positions.get(operation);
    const text = formatOperation(model, operation.input, operation.output);
    const after = placed === undefined ? "" : `, number ${placed.place}, then ${formatState(model, placed.state)}`;
    const classes = [
      placed === undefined ? "free" : "ordered",
      ...(part.has(operation) ? ["part"] : []),
      ...(operation === stuck ? ["stuck"] : []),
    ];
    return {
      classes: classes.join(" "),
      title: `${operation.client} ${describeOperation(model, operation)}${after}`,
      label: placed === undefined ? text : `${placed.place}: ${text}`,
    };
  };
  // Prefer the counterexample, then the operations nearest to its end.
  const others = history.filter((operation) => !part.has(operation));
  const remainingBars = Math.max(0, barsMax - part.size);
  const shown = [...[...part].slice(-barsMax), ...others.slice(Math.max(0, others.length - remainingBars))];
  const of = key === undefined ? "" : ` of ${JSON.stringify(key)}`;
  return renderPage(`Violation${of}: not a linearizable ${model.name}`, [
    `<pre>${escapeHtml(describeViolation(model, violation))}</pre>`,
    renderLegend(["ordered", "free", "part", "stuck"]),
    renderOmittedCount(history.length - shown.length),
    renderSvg(layOutTimeline(shown), styleOf),
  ]);
}

function renderSvg<Input, Output>(
  layout: Layout<Input, Output>,
  styleOf: (operation: Operation<Input, Output>) => BarStyle,
): string {
  const { bars, columns, rowNames } = layout;
  const width = nameWidth + (columns.length + 1) * columnWidth;
  const height = top + rowNames.length * rowHeight;
  const grid = columns.map((time, column) => {
    const x = columnX(column);
    const label = `<text x="${x}" y="14">${escapeHtml(truncateToWidth(String(time), columnWidth))}</text>`;
    return `${label}<line x1="${x}" y1="20" x2="${x}" y2="${height}"/>`;
  });
  const names = rowNames.map((name, row) => {
    if (name === undefined) return "";
    const text = `<text x="4" y="${top + row * rowHeight + 15}">${escapeHtml(truncateToWidth(name, nameWidth))}</text>`;
    return `<g><title>${escapeHtml(name)}</title>${text}</g>`;
  });
  return [
    `<svg role="img" aria-label="timeline" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">`,
    `<g class="grid">${grid.join("")}</g>`,
    `<g class="names">${names.join("")}</g>`,
    ...bars.map((bar) => renderBar(bar, styleOf(bar.operation), width)),
    "</svg>",
  ].join("\n");
}

function renderBar<Input, Output>(bar: Bar<Input, Output>, barStyle: BarStyle, right: number): string {
  const x = columnX(bar.from);
  const y = top + bar.row * rowHeight;
  const end = bar.to === undefined ? right - 8 : columnX(bar.to);
  const width = Math.max(end - x, 10);
  const middle = y + barHeight / 2;
  // An open-ended bar ends in an arrowhead.
  const shape =
    bar.to === undefined
      ? `<path d="M${x} ${y}H${x + width}l8 ${barHeight / 2}l-8 ${barHeight / 2}H${x}Z"/>`
      : `<rect x="${x}" y="${y}" width="${width}" height="${barHeight}" rx="4"/>`;
  const label = `<text x="${x + 5}" y="${middle + 4}">${escapeHtml(truncateToWidth(barStyle.label, width - 8))}</text>`;
  const classes = `bar ${barStyle.classes}${bar.to === undefined ? " open" : ""}`;
  return `<g class="${classes}"><title>${escapeHtml(barStyle.title)}</title>${shape}${label}</g>`;
}

function columnX(column: number): number {
  return nameWidth + column * columnWidth;
}

function truncateToWidth(text: string, width: number): string {
  const most = Math.floor(width / characterWidth);
  if (text.length <= most) return text;
  return most < 2 ? "" : `${text.slice(0, most - 1)}…`;
}

const legendLabels = {
  applied: "answered",
  unknown: "no response: may take effect at any later time, or never",
  "not-applied": "definitely not applied",
  ordered: "in the longest valid order found (numbered by position)",
  free: "not in that order",
  part: "part of the counterexample",
  stuck: "cannot be linearized",
} as const;

function renderLegend(classes: readonly (keyof typeof legendLabels)[]): string {
  const items = classes.map((name) => {
    const swatch = '<svg width="26" height="16"><rect x="2" y="2" width="22" height="12" rx="3"/></svg>';
    return `<li class="bar ${name}">${swatch} ${legendLabels[name]}</li>`;
  });
  return `<ul>${items.join("")}</ul>`;
}

function renderOmittedCount(count: number): string {
  return count === 0 ? "" : `<p>${count} more operations are not shown.</p>`;
}

function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
}

const style = `
body { margin: 16px; font: 13px/1.5 system-ui, sans-serif; color: #1f2430; background: #fff; }
h1 { font-size: 17px; } ul { display: flex; flex-wrap: wrap; gap: 4px 20px; padding: 0; list-style: none; }
ul svg { vertical-align: -3px; } pre { padding: 10px; background: #f4f5f7; overflow: auto; }
main { overflow: auto; } svg text { font: 11px ui-monospace, monospace; }
.grid line { stroke: #e6e8ec; } .grid text { fill: #7a8190; text-anchor: middle; }
.names text { font-weight: 600; }
.bar rect, .bar path { fill: #cfe3f7; stroke: #5b8fc4; }
.unknown rect, .unknown path { fill: #fff3cd; stroke: #b58b00; stroke-dasharray: 4 3; }
.not-applied rect { fill: #eceef1; stroke: #a3a9b5; }
.ordered rect, .ordered path { fill: #d3efd9; stroke: #4c9a60; }
.free rect, .free path { fill: #f0f1f3; stroke: #a3a9b5; }
.open path { stroke-dasharray: 4 3; }
.part rect, .part path { stroke: #1f2430; stroke-width: 2; }
.stuck rect, .stuck path { fill: #f9c6c4; stroke: #b3261e; stroke-width: 2.5; }
`;

function renderPage(title: string, body: readonly string[]): string {
  return [
    "<!doctype html>",
    `<html lang="en"><head><meta charset="utf-8"><title>${escapeHtml(title)}</title><style>${style}</style></head>`,
    `<body><h1>${escapeHtml(title)}</h1>`,
    "<main>",
    ...body.filter((text) => text !== ""),
    "</main></body></html>",
    "",
  ].join("\n");
}
