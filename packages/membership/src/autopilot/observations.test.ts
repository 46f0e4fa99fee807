import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { type Observation, recordSurvey } from "./observations.ts";

const [observer, target] = ["n1", "n3"] as [StoreId, StoreId];

/** The silence after surveys with a timeout of 1 s. Each is given by its time, and misses the target by default. */
function silenceAfter(
  ...surveys: readonly (number | { atMs: number; process?: string; isReached?: true })[]
): number | undefined {
  let observations: readonly Observation[] = [];
  for (const survey of surveys) {
    const { atMs, process = "first", isReached = false } = typeof survey === "number" ? { atMs: survey } : survey;
    const reports = [{ observer, process, reached: new Map([[target, isReached]]) }];
    observations = recordSurvey(observations, reports, { nowMs: atMs, timeoutMs: 1_000 });
  }
  return observations[0]?.contacts.get(target)?.forMs;
}

it("counts silence from the first missed probe, and restarts at any answer", () => {
  expect(silenceAfter(0, 1_000, 2_000)).toBe(2_000);
  expect(silenceAfter(0, 1_000, { atMs: 2_000, isReached: true }, 3_000, 4_000)).toBe(1_000);
});

it("does not count the time between probes", () => {
  expect(silenceAfter(0, 3_000, 6_000)).toBe(2_000);
  expect(silenceAfter(0, 100, 200)).toBe(200);
});

it("restarts the count after the observer's pause", () => {
  expect(silenceAfter(0, 1_000, 2_000, 60_000, 61_000)).toBe(1_000);
});

it("restarts the count after the observer's restart", () => {
  expect(silenceAfter(0, 1_000, { atMs: 2_000, process: "second" })).toBe(0);
});
