import { describe, expect, it } from "vitest";
import { alerts } from "./alerts.ts";
import { headings, metricDescriptions } from "./manual.ts";
import { rowsFor } from "./panels.ts";

const panels = rowsFor(metricDescriptions.keys()).flatMap(([, all]) => all);
const metricsIn = (expr: string): readonly string[] =>
  [...expr.matchAll(/quorate_\w+/g)].map(([name]) => name.replace(/_bucket$/, ""));

describe("the alerts", () => {
  it("ask only for metrics that the manual has", () => {
    const asked = alerts.flatMap(({ expr }) => metricsIn(expr));
    expect(asked.length).toBeGreaterThan(alerts.length);
    expect(asked.filter((name) => !metricDescriptions.has(name))).toEqual([]);
  });

  it("each have a heading in the manual, which says what to do", () => {
    expect(headings.filter((heading) => heading.startsWith("Quorate"))).toEqual(alerts.map(({ name }) => name));
  });
});

describe("the dashboard", () => {
  it("shows every metric of the manual, and no other one of the node's", () => {
    const shown = panels.flatMap(({ queries }) => queries.flatMap(([, expr]) => metricsIn(expr)));
    expect([...new Set(shown)].toSorted()).toEqual([...metricDescriptions.keys()].toSorted());
  });

  it("has a place for a metric that is new", () => {
    expect(rowsFor([...metricDescriptions.keys(), "quorate_new_total"]).at(-1)).toMatchObject([
      "Others",
      [{ metric: "quorate_new_total" }],
    ]);
  });

  it("names the metric of each panel in its queries", () => {
    for (const { metric, queries } of panels) for (const [, expr] of queries) expect(expr).toContain(metric);
  });
});
