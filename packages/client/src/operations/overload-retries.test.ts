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
  const turns = Array.from({ length: overloadRetriesMax + 2 }, () => retries.begin(Date.now() + 10_000)!);
  const results: boolean[] = [];
  for (const turn of turns) void turn.wait(250, stop).then((mayRetry) => results.push(mayRetry));
  await vi.advanceTimersByTimeAsync(249);
  expect(results).toEqual([]);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(results).toHaveLength(overloadRetriesMax);
  for (const turn of turns.slice(0, 3)) turn.end();
  await vi.advanceTimersByTimeAsync(0);
  expect(results.length).toBeGreaterThan(overloadRetriesMax);
});

it("gives up an operation whose turn does not come in time, or that is behind too many", async () => {
  const retries = new OverloadRetries(platform);
  const waits = Array.from({ length: overloadWaitersMax }, () => retries.begin(Date.now() + 5_000)!.wait(250, stop));
  expect(retries.begin(Date.now() + 5_000)).toBeUndefined();
  await vi.advanceTimersByTimeAsync(5_000);
  expect((await Promise.all(waits)).filter(Boolean)).toHaveLength(overloadRetriesMax);
});

it("does not retry an operation again when little of its time is left", async () => {
  const turn = new OverloadRetries(platform).begin(Date.now() + 1_000)!;
  const first = turn.wait(250, stop);
  await vi.advanceTimersByTimeAsync(800);
  expect([await first, await turn.wait(250, stop)]).toEqual([true, false]);
});

it.for(["a success", "idleness"])("ends the throttle after %s, but not because the node is silent", (cause) => {
  const retries = new OverloadRetries(platform);
  retries.recordFailure(refusalOf("keys"));
  vi.advanceTimersByTime(5_000);
  const isRefused = [1, 2].map(() => retries.refuseLocally(Date.now(), false) !== undefined);
  expect(isRefused, "only a probe is sent").toEqual([false, true]);
  if (cause === "a success") retries.recordSuccess();
  else retries.refuseLocally(Date.now(), true);
  expect(Array.from({ length: 5 }, () => retries.refuseLocally(Date.now(), false)).filter(Boolean)).toEqual([]);
});

it("sends two new operations per success while requests for keys are refused, and all a second later", () => {
  const retries = new OverloadRetries(platform);
  const countSent = () =>
    Array.from({ length: 5 }, () => retries.refuseLocally(Date.now(), true)).filter((one) => !one).length;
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
