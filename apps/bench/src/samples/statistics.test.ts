import { describe, expect, it } from "vitest";
import { createSample } from "./sample.test-support.ts";
import { sumErrors, median, medianOf, divideSeries, metricSeries } from "./statistics.ts";

describe("median", () => {
  it("returns the middle value of an unsorted list", () => {
    expect(median([9, 1, 5])).toBe(5);
    expect(median([4, 1, 3, 2])).toBe(2.5);
    expect(median([7])).toBe(7);
  });

  it("sorts numerically, not lexicographically", () => {
    expect(median([10, 9, 100])).toBe(10);
  });

  it("returns undefined for an empty list", () => {
    expect(median([])).toBeUndefined();
  });
});

describe("ratios", () => {
  it("divides samples of the same repetition, so that a slow period affects both sides", () => {
    const samples = [
      ...[10, 100, 20].map((value, index) => createSample("a", index + 1, value)),
      ...[5, 50, 10].map((value, index) => createSample("b", index + 1, value)),
    ];
    const found = divideSeries(metricSeries(samples, "a", "perSecond"), metricSeries(samples, "b", "perSecond"));
    expect([...found.values()]).toEqual([2, 2, 2]);
  });

  it("omits a repetition that is missing from either series", () => {
    const one = new Map([
      [1, 10],
      [2, 20],
    ]);
    expect(divideSeries(one, new Map([[2, 10]]))).toEqual(new Map([[2, 2]]));
  });
});

it("medianOf skips a sample that lacks the metric instead of counting it as zero", () => {
  const samples = [createSample("a", 1, 5), { ...createSample("a", 2, 0), metrics: {} }];
  expect(medianOf(samples, "a", "perSecond")).toBe(5);
  expect(medianOf(samples, "b", "perSecond")).toBeUndefined();
});

it("sumErrors sums the failures of all samples by error label", () => {
  const samples = [
    { ...createSample("a", 1, 5), errors: { late: 2, lost: 1 } },
    { ...createSample("a", 2, 5), errors: { late: 3 } },
  ];
  expect(sumErrors(samples)).toEqual({ late: 5, lost: 1 });
});
