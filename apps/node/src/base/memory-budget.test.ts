import { describe, expect, it } from "vitest";
import { budgetOf, bytesIn, leastMemory } from "./memory-budget.ts";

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
    const budget = budgetOf(memory, hasMachines);
    expect(bytesIn(budget)).toBeLessThanOrEqual(memory);
    expect(budget.reserve).toBeGreaterThan(memory / 11);
  });

  it.each([
    [1_024, 64],
    [24_000, 256],
  ])("given %i MiB, allots %i MiB to large values", (mebibytes, values) => {
    expect(budgetOf(mebibytes * mebibyte, true).values).toBe(values * mebibyte);
  });

  it("requires more memory for larger values and for state machines", () => {
    const least = (valueMebibytes: number, hasMachines: boolean) =>
      leastMemory(valueMebibytes * mebibyte, hasMachines) / mebibyte;
    expect([least(1, false), least(2, false), least(1, true)]).toEqual([128, 160, 320]);
  });
});
