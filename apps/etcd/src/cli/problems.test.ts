import { MetricRegistry } from "@quorate/node/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { TestCluster, put } from "../gateway/gateways.test-support.ts";
import { MemoryQuota } from "../gateway/memory-quota.ts";
import { divideMemory } from "./memory-budget.ts";
import { TaskFailures, findResourceProblems } from "./problems.ts";

it("requires action only while a task keeps failing", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const failures = new TaskFailures({ warn: () => {} }, new MetricRegistry());
  const urgencyAfter = (delayMs: number, fails: boolean) => {
    vi.advanceTimersByTime(delayMs);
    if (fails) failures.record("checkpoint", new Error("too large"));
    return failures.problems[0]?.urgency;
  };
  expect([0, 5_000, 5_000].map((delayMs) => urgencyAfter(delayMs, true))).toEqual(["note", "note", "must"]);
  expect([10_000, 50_000].map((delayMs) => urgencyAfter(delayMs, false))).toEqual(["note", undefined]);
});

const budget = { ...divideMemory(2 ** 30, "member"), capacityBytes: 100_000 };
const withSpare = (bytes: number) => ({ memory: { ...budget, spareBytes: () => bytes } });

it("warns before the data outgrows the memory, and then refuses writes", async () => {
  const gateway = await new TestCluster().open("a", withSpare(0));
  expect(await findResourceProblems(gateway, budget)).toEqual([]);
  await put(gateway, "a", 95_000);
  expect(await findResourceProblems(gateway, budget)).toMatchObject([{ urgency: "note" }]);
  await expect(put(gateway, "b", 10_000)).rejects.toThrow("space exceeded");
  expect(await findResourceProblems(gateway, budget)).toMatchObject([{ found: "ALARM NOSPACE is active" }]);
});

it("accepts more data than its budget while memory is free, and reports that", async () => {
  const gateway = await new TestCluster().open("a", { ...budget, ...withSpare(1_000_000) });
  await put(gateway, "a", 200_000);
  expect(await findResourceProblems(gateway, budget)).toMatchObject([
    { urgency: "note", found: expect.stringContaining("under full load") },
  ]);
});

it("has room after a deletion whose memory is not yet free, and never more than 2 GiB", () => {
  const quota = new MemoryQuota(withSpare(-1).memory);
  expect([500_000, 200_000].map((size) => quota.bytesFor(size))).toEqual([500_000, 500_000]);
  expect(new MemoryQuota(withSpare(2 ** 40).memory).bytesFor(0)).toBe(2 ** 31);
});

it("does not raise the quota for a small amount of free memory", () => {
  expect(new MemoryQuota(withSpare(1_000).memory).bytesFor(500_000)).toBe(500_000);
});
