import { describe, expect, it } from "vitest";
import { limits } from "../limits/cell.ts";
import { contenders } from "../workloads/contenders.ts";
import { formatDuration, formatPercent, formatRate, formatRatio } from "./numbers.ts";
import { createSample } from "../samples/sample.test-support.ts";
import { renderSvg } from "./svg.ts";
import { formatTable } from "./table.ts";
import { formatErrors, formatThroughputTable } from "./text.ts";

describe("number formatting", () => {
  it("rounds rates, durations, ratios and percentages to their significant digits", () => {
    expect([formatRate(1234567.8), formatRate(3.21), formatRate(0)]).toEqual(["1 234 568", "3.2", "0"]);
    expect([formatDuration(0.1234), formatDuration(12.34), formatDuration(1234.5)]).toEqual([
      "0.123 ms",
      "12.3 ms",
      "1 235 ms",
    ]);
    expect([formatRatio(1.234), formatRatio(12.34)]).toEqual(["1.23 x", "12.3 x"]);
    expect([formatPercent(0.012), formatPercent(0.5)]).toEqual(["1.2 %", "50 %"]);
  });
});

it("a text table has a left-aligned first column and right-aligned other columns", () => {
  const rows = [
    ["name", "n"],
    ["a", "10"],
    ["long one", "9"],
  ];
  expect(formatTable(rows)).toBe(["name       n", "--------  --", "a         10", "long one   9"].join("\n"));
});

describe("throughput report", () => {
  const results = new Map([
    [
      "put/256/128B",
      [
        createSample(contenders.quorateSession, 1, 100),
        createSample(contenders.etcdH2load, 1, 50),
        { ...createSample(contenders.quorateSession, 2, 300), errors: { lost: 2 } },
        createSample(contenders.etcdH2load, 2, 100),
      ],
    ],
    ["limits/128B", [createSample(limits.batch(256), 1, 6_000), createSample(limits.plain, 1, 300)]],
  ]);

  it("shows the median rate, its per-repetition ratio to etcd, and its percentage of the upper bound for three replicas", () => {
    const [, , session, etcd] = formatThroughputTable(results).split("\n");
    expect(session).toMatch(/quorate session +200 +2\.50 x .*10 % LevelDB/);
    expect(etcd).toMatch(/etcd h2load +75 +1\.00 x .*25 % unary/);
  });

  it("lists every failed operation", () => {
    expect(formatErrors(results)).toBe("put/256/128B  quorate session: 2 lost");
    expect(formatErrors(new Map())).toBe("");
  });
});

describe("renderSvg", () => {
  const bars = [
    { label: "a <b>", value: 100, least: 50, most: 200, color: "#123456" },
    { label: "c", value: 200, least: 200, most: 200, color: "#654321" },
  ];

  it("draws bars to scale and escapes their labels", () => {
    const svg = renderSvg("a & b", [{ title: "group", bars }]);
    const widths = [...svg.matchAll(/width="([\d.]+)" height="16"/g)].map(([, width]) => Number(width));
    expect(widths).toHaveLength(2);
    expect(widths[1]).toBeCloseTo(2 * (widths[0] ?? 0));
    expect(svg).toContain("a &amp; b");
    expect(svg).toContain("a &lt;b&gt;");
  });

  it("renders valid SVG if there are no bars", () => {
    expect(renderSvg("empty", [])).toMatch(/^<svg [^]*<\/svg>\n$/);
    expect(renderSvg("empty", [{ title: "none", bars: [] }])).not.toContain("NaN");
  });
});
