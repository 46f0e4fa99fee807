import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { Panel } from "../ui/controls.tsx";
import { formatTimeOfDay } from "./format.ts";
import { type PlotSpec, columnsOf, plots, summaryOf } from "./plots.ts";
import type { DataPoint, MetricsHistory } from "./readings.ts";
import { labels } from "./labels.ts";

const height = 150;

/** Rates and latencies over time. */
export function PlotsPanel({ track }: { readonly track: MetricsHistory }): JSX.Element {
  return (
    <Panel label={labels.plots.title} class="live-panel live-wide">
      <p class="live-note">{labels.plots.subtitle}</p>
      <div class="live-plots">
        {plots.map((spec) => (
          <Plot key={spec.title} spec={spec} dataPoints={track.dataPoints} />
        ))}
      </div>
    </Panel>
  );
}

interface PlotProps {
  readonly spec: PlotSpec;
  readonly dataPoints: readonly DataPoint[];
}

/** One plot with its legend, which shows the latest values, or those under the pointer. */
function Plot({ spec, dataPoints }: PlotProps): JSX.Element {
  const container = useRef<HTMLDivElement>(null);
  const drawing = useRef<uPlot | null>(null);
  const [pointed, setPointed] = useState<number>();
  useEffect(() => {
    if (container.current === null) return undefined;
    const element = container.current;
    const plot = new uPlot(
      optionsOf(spec, element.clientWidth, setPointed),
      [[], ...spec.series.map(() => [])],
      element,
    );
    drawing.current = plot;
    const resizing = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height }));
    resizing.observe(element);
    const unsubscribeTheme = onThemeChange(() => plot.redraw());
    return () => {
      unsubscribeTheme();
      resizing.disconnect();
      plot.destroy();
    };
  }, [spec]);
  useEffect(() => {
    drawing.current?.setData(columnsOf(spec, dataPoints) as uPlot.AlignedData);
  }, [spec, dataPoints]);
  const shown = (pointed === undefined ? undefined : dataPoints[pointed]) ?? dataPoints.at(-1);
  return (
    <figure class="live-plot">
      <figcaption>
        <strong>{spec.title}</strong>
        <time>{pointed === undefined || shown === undefined ? labels.plots.now : formatTimeOfDay(shown.atMs)}</time>
      </figcaption>
      <div class="live-canvas" ref={container} role="img" aria-label={summaryOf(spec, dataPoints)} />
      <p class="live-legend" aria-hidden="true">
        {spec.series.map(({ name, colour, dashed, valueOf }) => {
          const value = shown === undefined ? null : valueOf(shown);
          return (
            <span key={name}>
              <i class="live-key" style={{ borderTop: `2px ${dashed ? "dashed" : "solid"} var(${colour})` }} />
              {name} <b>{value === null ? labels.plots.noData : spec.format(value)}</b>
            </span>
          );
        })}
      </p>
    </figure>
  );
}

function optionsOf(spec: PlotSpec, width: number, onPoint: (index: number | undefined) => void): uPlot.Options {
  const axis = {
    stroke: () => cssProperty("--muted"),
    grid: { stroke: () => cssProperty("--line"), width: 1 },
    ticks: { show: false },
  };
  const font = `11px ${cssProperty("--sans")}`;
  return {
    width,
    height,
    padding: [8, 8, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    scales: { y: { range: (_, __, highest) => [0, highest > 0 ? highest * 1.1 : 1] } },
    axes: [
      { ...axis, font, space: 70, values: (_, values) => values.map((seconds) => formatTimeOfDay(seconds * 1_000)) },
      { ...axis, font, size: 56, values: (_, values) => values.map(spec.format) },
    ],
    series: [
      {},
      ...spec.series.map(({ colour, dashed }) => ({
        stroke: () => cssProperty(colour),
        width: 1.5,
        ...(dashed ? { dash: [5, 3] } : {}),
        points: { show: false },
      })),
    ],
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
  };
}

/** The current value of a CSS custom property of the theme. */
function cssProperty(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

/** Runs `task` whenever the theme may have changed. Returns a function that unsubscribes. */
function onThemeChange(task: () => void): () => void {
  const preference = matchMedia("(prefers-color-scheme: dark)");
  preference.addEventListener("change", task);
  const choice = new MutationObserver(task);
  choice.observe(document.documentElement, { attributes: true, attributeFilter: ["data-theme"] });
  return () => {
    preference.removeEventListener("change", task);
    choice.disconnect();
  };
}
