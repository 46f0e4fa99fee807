import { describe, expect, it } from "vitest";
import { computeMemoryBudget, totalBudgetBytes, memoryShortageAdvice, minimumMemoryBytes } from "./memory-budget.ts";

const mebibyte = 1024 ** 2;

describe("memory budget", () => {
  it.each([
    [128, false],
    [256, false],
    [512, false],
    [512, true],
    [1_000, true],
  ])("fits all parts and the reserve into %i MiB (machines: %s)", (mebibytes, hasMachines) => {
    const memory = mebibytes * mebibyte;
    const budget = computeMemoryBudget(memory, hasMachines);
    expect(totalBudgetBytes(budget)).toBeLessThanOrEqual(memory);
    expect(budget.reserve).toBeGreaterThan(memory / 11);
  });

  it.each([
    [1_024, 64],
    [24_000, 256],
  ])("given %i MiB, allots %i MiB to large values", (mebibytes, values) => {
    expect(computeMemoryBudget(mebibytes * mebibyte, true).values).toBe(values * mebibyte);
  });

  it.each([
    [64, false],
    [128, true],
    [192, true],
  ])(
    "tolerates as much garbage in %i MiB (machines: %s) as on the smallest supported node",
    (mebibytes, hasMachines) => {
      const { unused } = computeMemoryBudget(128 * mebibyte, false);
      expect(computeMemoryBudget(mebibytes * mebibyte, hasMachines).unused).toBe(unused);
    },
  );

  it("requires more memory for larger values and for state machines", () => {
    const minimumMebibytes = (valueMebibytes: number, hasMachines: boolean) =>
      minimumMemoryBytes(valueMebibytes * mebibyte, hasMachines) / mebibyte;
    expect([minimumMebibytes(1, false), minimumMebibytes(2, false), minimumMebibytes(1, true)]).toEqual([
      128, 160, 320,
    ]);
  });
});

it.each([
  [96, 1, false, /^raise the memory limit$/],
  [128, 2, false, /lower --max-value-bytes$/],
  [128, 1, true, /^raise the memory limit \(--machines .* 320 MiB\)$/],
  [128, 2, true, /--machines/],
])("names the cause of a shortage at %i MiB (values: %i MiB, machines: %s)", (memory, value, hasMachines, advice) => {
  expect(memoryShortageAdvice(memory * mebibyte, minimumMemoryBytes(value * mebibyte, hasMachines))).toMatch(advice);
});
