import { expect, it } from "vitest";
import type { Call } from "../generators/load.ts";
import { summarizeSurge } from "./overload.ts";

const summarize = (...calls: Call[]) =>
  summarizeSurge({ calls, lostLeases: 0 }, 2, { fromMs: 1_000, untilMs: 2_000 }).metrics;

it("goodput counts the successes within the window, and only refusals have a known outcome", () => {
  const metrics = summarize(
    [0, 500, ""],
    [900, 1_100, ""],
    [1_000, 1_001, "OVERLOADED (not-applied)"],
    [1_100, 1_101, "etcdserver: too many requests"],
    [1_200, 3_200, "gRPC 4"],
    [1_300, 3_300, "DEADLINE (unknown)"],
    [1_400, 2_100, ""],
    [1_500, 2_100, ""],
    [2_500, 4_500, "gRPC 4"],
  );
  expect(metrics).toMatchObject({ offered: 3, goodput: 0.5, unknownPercent: 25 });
});

it("recovery ends with the first success after the last failure, or else with the surge", () => {
  const calls: Call[] = [
    [2_100, 2_200, ""],
    [2_300, 2_301, "OVERLOADED (not-applied)"],
  ];
  expect(summarize(...calls, [2_400, 2_900, ""], [2_500, 2_700, ""])["recoveryMs"]).toBe(700);
  expect(summarize(...calls)["recoveryMs"]).toBe(3_000);
});
