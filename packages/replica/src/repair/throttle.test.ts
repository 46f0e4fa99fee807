import { expect, it } from "vitest";
import { computePauseMs, defaultRepairRate } from "./throttle.ts";

const { everyMs, hurryMs } = defaultRepairRate;

it("repair pauses least between ranges when the store is behind, and longest in the background pass", () => {
  const pauseFor = (isUrgent: boolean, isBehind: boolean) =>
    computePauseMs(defaultRepairRate, { isUrgent, isBehind, lateMs: 1 });
  expect(pauseFor(true, true)).toBe(hurryMs);
  expect(pauseFor(true, false)).toBeGreaterThan(hurryMs);
  expect(pauseFor(false, true)).toBe(everyMs);
});

it("repair pauses longer under load if the store is not behind, up to a limit", () => {
  const pauseFor = (isBehind: boolean, lateMs: number) =>
    computePauseMs(defaultRepairRate, { isUrgent: true, isBehind, lateMs });
  expect(pauseFor(false, 20)).toBeGreaterThan(4 * pauseFor(true, 20));
  expect(pauseFor(false, 60_000)).toBeLessThan(everyMs);
  expect(pauseFor(true, 60_000)).toBe(2 * hurryMs);
});
