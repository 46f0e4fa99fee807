import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createFailure } from "../connection/call.ts";
import { overloadRetriesMax, overloadWaitersMax } from "../limits.ts";
import { nodePlatform } from "../platform.ts";
import { OverloadRetries } from "./overload-retries.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const platform = {
  ...nodePlatform,
  now: () => Date.now(),
  setTimeout: (task: () => void, ms: number) => setTimeout(task, ms),
};
const stop = new AbortController().signal;
const refusalOf = (lane: string) => ({
  ...createFailure(8, "overloaded"),
  reason: "OVERLOADED",
  metadata: { lane, retryAfterMs: "250" },
});

it("retries a limited number of operations after the node's delay, and the next one when one ends", async () => {
  const retries = new OverloadRetries(platform);
  const turns = Array.from({ length: overloadRetriesMax + 2 }, () => retries.begin()!);
  const results: boolean[] = [];
  for (const turn of turns) void turn.wait(250, Date.now() + 10_000, stop).then((mayRetry) => results.push(mayRetry));
  await vi.advanceTimersByTimeAsync(249);
  expect(results).toEqual([]);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(results).toHaveLength(overloadRetriesMax);
  for (const turn of turns.slice(0, 3)) turn.end();
  await vi.advanceTimersByTimeAsync(0);
  expect(results.length).toBeGreaterThan(overloadRetriesMax);
});

it("gives up an operation that has waited for its turn for half of its time, or behind too many", async () => {
  const retries = new OverloadRetries(platform);
  const waits = Array.from({ length: overloadWaitersMax }, () => retries.begin()!.wait(250, Date.now() + 10_000, stop));
  expect(retries.begin()).toBeUndefined();
  await vi.advanceTimersByTimeAsync(5_000);
  expect((await Promise.all(waits)).filter(Boolean)).toHaveLength(overloadRetriesMax);
});

it("sends two new operations per success while requests for keys are refused, and all a second later", () => {
  const retries = new OverloadRetries(platform);
  const countSent = () =>
    Array.from({ length: 5 }, () => retries.refuseLocally(Date.now())).filter((one) => !one).length;
  retries.recordFailure(refusalOf("machines"));
  expect(countSent()).toBe(5);
  const refusal = refusalOf("keys");
  retries.recordFailure(refusal);
  expect(countSent()).toBe(0);
  retries.recordSuccess();
  expect(countSent()).toBe(2);
  vi.advanceTimersByTime(999);
  // The client's own refusals must not prolong the throttle.
  retries.recordFailure(refusal);
  vi.advanceTimersByTime(1);
  expect(countSent()).toBe(5);
});
