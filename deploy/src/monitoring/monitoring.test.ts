import { describe, expect, it } from "vitest";
import { alerts } from "./alerts.ts";
import { headings, metricDescriptions } from "./manual.ts";
import { buildRows } from "./panels.ts";

const panels = buildRows(metricDescriptions.keys()).flatMap(([, all]) => all);
const extractMetricNames = (expr: string): readonly string[] =>
  [...expr.matchAll(/quorate_\w+/g)].map(([name]) => name.replace(/_bucket$/, ""));

describe("alerts", () => {
  it("query only documented metrics", () => {
    const queried = alerts.flatMap(({ expr }) => extractMetricNames(expr));
    expect(queried.length).toBeGreaterThan(alerts.length);
    expect(queried.filter((name) => !metricDescriptions.has(name))).toEqual([]);
  });

  it("keep the labels that their summaries show when they aggregate by cluster", () => {
    for (const { name, expr, summary } of alerts) {
      const kept = /^\(?\w+ by \((.*?)\)/.exec(expr)?.[1]?.split(", ");
      const shown = [...summary.matchAll(/\$labels\.(\w+)/g)].map(([, label]) => label);
      if (kept !== undefined) expect(kept, name).toEqual(expect.arrayContaining(shown));
      expect(expr, name).not.toContain("without (instance");
    }
  });

  it("each have a runbook heading in the manual", () => {
    expect(headings.filter((heading) => heading.startsWith("Quorate"))).toEqual(alerts.map(({ name }) => name));
  });
});

describe("dashboard", () => {
  it("shows exactly the documented metrics", () => {
    const shown = panels.flatMap(({ queries }) => queries.flatMap(([, expr]) => extractMetricNames(expr)));
    expect([...new Set(shown)].toSorted()).toEqual([...metricDescriptions.keys()].toSorted());
  });

  it("puts a metric without a dedicated panel in the Others row", () => {
    expect(buildRows([...metricDescriptions.keys(), "quorate_new_total"]).at(-1)).toMatchObject([
      "Others",
      [{ metric: "quorate_new_total" }],
    ]);
  });

  it("uses each panel's metric in all of its queries", () => {
    for (const { metric, queries } of panels) for (const [, expr] of queries) expect(expr).toContain(metric);
  });
});
