import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { type Observation, recordSurvey } from "./observations.ts";

const [observer, target] = ["n1", "n3"] as [StoreId, StoreId];

/**
 * Returns the downtime recorded for a store after rounds of health probes with a 1 s timeout. Each round is given by
 * its time, and by default fails to reach the store.
 */
function downtimeAfter(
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

it("autopilot counts a store's downtime from the first failed probe, and resets it on any response", () => {
  expect(downtimeAfter(0, 1_000, 2_000)).toBe(2_000);
  expect(downtimeAfter(0, 1_000, { atMs: 2_000, isReached: true }, 3_000, 4_000)).toBe(1_000);
});

it("autopilot counts at most one probe timeout of downtime per round of probes", () => {
  expect(downtimeAfter(0, 3_000, 6_000)).toBe(2_000);
  expect(downtimeAfter(0, 100, 200)).toBe(200);
});

it("autopilot resets a store's downtime after the probing member was paused", () => {
  expect(downtimeAfter(0, 1_000, 2_000, 60_000, 61_000)).toBe(1_000);
});

it("autopilot resets a store's downtime after the probing member restarts", () => {
  expect(downtimeAfter(0, 1_000, { atMs: 2_000, process: "second" })).toBe(0);
});
