import { expect, it } from "vitest";
import { createSample } from "../samples/sample.test-support.ts";
import { formatReport } from "./tables.ts";

const samplesOf = (system: string, rates: readonly number[]) =>
  rates.map((rate, index) => createSample(system, index + 1, rate));

it("formatReport divides within each repetition, and shows the median and range of the ratios", () => {
  const samples = [...samplesOf("ours", [100, 400, 90]), ...samplesOf("etcd", [200, 100, 30])];
  expect(formatReport(new Map([["plain/put", samples]]), ["ours", "etcd"])).toMatch(
    /^plain\/put +etcd +3\.00 \(0\.50-4\.00\)$/m,
  );
});

it("formatReport shows a ratio between workloads only if both were measured", () => {
  const samples = new Map([["distant/transfers", samplesOf("ours", [3])]]);
  expect(formatReport(samples, ["ours"])).not.toContain(" vs ");
  samples.set("distant/transfers-one-node", samplesOf("ours", [12]));
  expect(formatReport(samples, ["ours"])).toMatch(/vs distant\/transfers-one-node +ours +0\.25 /);
});

it("formatReport judges the goals of the systems that were measured", () => {
  const latencyOf = (system: string, p50Ms: number) => ({ ...createSample(system, 1, 1), metrics: { p50Ms } });
  const samples = new Map([
    ["actors/workflows", [...samplesOf("ours", [300]), ...samplesOf("restate", [100])]],
    ["actors/workflow-latency", [latencyOf("ours", 30), latencyOf("restate", 20)]],
  ]);
  const text = formatReport(samples, ["ours", "restate"]);
  expect(text).toMatch(/^actors\/workflows: perSecond vs restate +ours +3\.00 .* at least 3\.00 +met$/m);
  expect(text).toMatch(/^actors\/workflow-latency: p50Ms vs restate +ours +1\.50 .* at most 1\.00 +MISSED$/m);
  expect(text).not.toContain("previous");
});

it("formatReport shows CPU time, memory, the metrics of a scenario, and failed operations", () => {
  const metrics = { nodeMicros: 12.34, residentMiB: 104.4, longestPauseMs: 1234.5 };
  const sample = { contender: "etcd", repetition: 1, metrics, errors: { lost: 2 } };
  const text = formatReport(new Map([["failover", [sample]]]), ["ours", "etcd"]);
  expect(text).toMatch(/^failover +etcd +12\.3 +104 MiB$/m);
  expect(text).toMatch(/^failover +etcd +longestPauseMs +1,235 ms$/m);
  expect(text).toMatch(/^failover +etcd +lost +2$/m);
});
