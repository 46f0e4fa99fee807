import { describe, expect, it } from "vitest";
import { type Buckets, bucketsOf, parseMetrics, quantileBetween, sumSamples } from "./metrics.ts";

const text = `# HELP quorate_proposer_requests_total Operations by outcome
# TYPE quorate_proposer_requests_total counter
quorate_proposer_requests_total{op="read",outcome="applied"} 7
quorate_proposer_requests_total{op="change",outcome="applied"} 3
quorate_proposer_requests_total{op="change",outcome="unknown"} 1
process_cpu_seconds_total 12
quorate_cluster_epoch 5
quorate_odd{name="a \\"b\\" \\\\ \\n c",other="x"} 1.5e3 1700000000000
quorate_broken{name="x"
quorate_seconds_bucket{le="0.1",op="a"} 2
quorate_seconds_bucket{le="+Inf",op="a"} 4
quorate_seconds_bucket{le="0.1",op="b"} 1
quorate_seconds_bucket{le="+Inf",op="b"} 1
`;

describe("Prometheus metrics parsing", () => {
  it("selects samples by name and labels, and sums over unspecified labels", () => {
    const metrics = parseMetrics(text);
    expect(sumSamples(metrics, "quorate_cluster_epoch")).toBe(5);
    expect(sumSamples(metrics, "quorate_proposer_requests_total")).toBe(11);
    expect(sumSamples(metrics, "quorate_proposer_requests_total", { op: "change" })).toBe(4);
    expect(sumSamples(metrics, "quorate_proposer_requests_total", { op: "change", outcome: "unknown" })).toBe(1);
    expect(sumSamples(metrics, "quorate_not_there")).toBe(0);
  });

  it("parses escaped labels and exponents, and skips process metrics and malformed lines", () => {
    const metrics = parseMetrics(text);
    expect(metrics.get("quorate_odd")).toEqual([{ labels: { name: 'a "b" \\ \n c', other: "x" }, value: 1500 }]);
    expect(metrics.has("process_cpu_seconds_total")).toBe(false);
    expect(metrics.has("quorate_broken")).toBe(false);
    expect(parseMetrics("<!doctype html><p>not found").size).toBe(0);
  });

  it("groups histogram buckets by upper bound", () => {
    const metrics = parseMetrics(text);
    expect(bucketsOf(metrics, "quorate_seconds", { op: "a" })).toEqual({ bounds: [0.1, Infinity], counts: [2, 4] });
    expect(bucketsOf(metrics, "quorate_seconds")).toEqual({ bounds: [0.1, Infinity], counts: [3, 5] });
    expect(bucketsOf(metrics, "quorate_not_there")).toEqual({ bounds: [], counts: [] });
  });
});

describe("quantileBetween", () => {
  const bounds = [1, 2, 4, Infinity];
  const createBuckets = (...counts: readonly number[]): Buckets => ({ bounds, counts });

  it("uses only the observations between the two histogram snapshots", () => {
    // A hundred earlier fast observations, then four between 2 and 4.
    expect(quantileBetween(createBuckets(100, 100, 100, 100), createBuckets(100, 100, 104, 104), 0.5)).toBeCloseTo(3);
    expect(quantileBetween(undefined, createBuckets(100, 100, 104, 104), 0.5)).toBeCloseTo(0.52);
  });

  it("interpolates within the bucket", () => {
    expect(quantileBetween(undefined, createBuckets(10, 10, 10, 10), 0.5)).toBeCloseTo(0.5);
    expect(quantileBetween(undefined, createBuckets(0, 10, 10, 10), 0.99)).toBeCloseTo(1.99);
    expect(quantileBetween(undefined, createBuckets(5, 10, 10, 10), 0.5)).toBeCloseTo(1);
  });

  it("returns the last finite bound for larger values, and null without observations", () => {
    expect(quantileBetween(undefined, createBuckets(0, 0, 0, 3), 0.5)).toBe(4);
    expect(quantileBetween(createBuckets(1, 1, 1, 1), createBuckets(1, 1, 1, 1), 0.5)).toBeNull();
    expect(quantileBetween(undefined, { bounds: [], counts: [] }, 0.5)).toBeNull();
  });
});
