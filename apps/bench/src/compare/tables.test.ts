import { expect, it } from "vitest";
import { createSample } from "../samples/sample.test-support.ts";
import { formatComparison } from "./tables.ts";
import { workloadRatios, workloads } from "./workloads.ts";

const samplesOf = (system: string, rates: readonly number[]) =>
  rates.map((rate, index) => createSample(system, index + 1, rate));

it("formatComparison divides within each repetition, and shows the median and range of the ratios", () => {
  const samples = [...samplesOf("ours", [100, 400, 90]), ...samplesOf("etcd", [200, 100, 30])];
  expect(formatComparison(new Map([["plain/put", samples]]), ["ours", "etcd"])).toMatch(
    /^plain\/put +3\.00 \(0\.50-4\.00\)$/m,
  );
});

it("formatComparison shows a ratio between workloads only if both were measured", () => {
  const samples = new Map([["distant/transfers", samplesOf("ours", [3])]]);
  expect(formatComparison(samples, ["ours"])).not.toContain("three nodes / one node");
  samples.set("distant/transfers-one-node", samplesOf("ours", [12]));
  expect(formatComparison(samples, ["ours"])).toMatch(/three nodes \/ one node +0\.25 /);
});

it("every ratio between workloads names existing workloads", () => {
  expect(workloads.map(({ id }) => id)).toEqual(
    expect.arrayContaining(workloadRatios.flatMap(({ of, to }) => [of, to])),
  );
});

it("formatComparison judges the goals of the systems that were measured", () => {
  const latencyOf = (system: string, p50Ms: number) => ({ ...createSample(system, 1, 1), metrics: { p50Ms } });
  const samples = new Map([
    ["actors/workflows", [...samplesOf("ours", [300]), ...samplesOf("restate", [100])]],
    ["actors/workflow-latency", [latencyOf("ours", 30), latencyOf("restate", 20)]],
  ]);
  const text = formatComparison(samples, ["ours", "restate"]);
  expect(text).toMatch(/^actors\/workflows: throughput vs restate +at least 3\.00 +3\.00 .* met$/m);
  expect(text).toMatch(/^actors\/workflow-latency: p50 vs restate +at most 1\.00 +1\.50 .* MISSED$/m);
  expect(text).not.toContain("0.3.0");
});
