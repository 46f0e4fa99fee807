import { MetricRegistry } from "@quorate/node/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { TestCluster, put } from "../gateway/gateways.test-support.ts";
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

it("warns before the data outgrows the memory, and then refuses writes", async () => {
  const budget = { ...divideMemory(2 ** 30, "member"), capacityBytes: 100_000 };
  const gateway = await new TestCluster().open("a", budget);
  expect(await findResourceProblems(gateway, budget)).toEqual([]);
  await put(gateway, "a", 95_000);
  expect(await findResourceProblems(gateway, budget)).toMatchObject([{ urgency: "note" }]);
  await expect(put(gateway, "b", 10_000)).rejects.toThrow("space exceeded");
  expect(await findResourceProblems(gateway, budget)).toMatchObject([{ found: "ALARM NOSPACE is active" }]);
});

it("reports a namespace that was already too large, and keeps it writable", async () => {
  const [cluster, budget] = [new TestCluster(), { ...divideMemory(2 ** 30, "member"), capacityBytes: 100_000 }];
  await put(await cluster.open("a"), "a", 200_000);
  const gateway = await cluster.open("b", budget);
  await put(gateway, "b");
  expect(await findResourceProblems(gateway, budget)).toMatchObject([{ found: expect.stringContaining("can hold") }]);
});
