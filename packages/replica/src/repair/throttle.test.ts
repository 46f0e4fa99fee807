import { expect, it } from "vitest";
import { restAfter, usualTempo } from "./throttle.ts";

const { everyMs, hurryMs } = usualTempo;

it("repair pauses least between ranges when the store is behind, and longest in the background pass", () => {
  const rest = (isUrgent: boolean, isBehind: boolean) => restAfter(usualTempo, { isUrgent, isBehind, lateMs: 1 });
  expect(rest(true, true)).toBe(hurryMs);
  expect(rest(true, false)).toBeGreaterThan(hurryMs);
  expect(rest(false, true)).toBe(everyMs);
});

it("repair pauses longer under load if the store is not behind, up to a limit", () => {
  const rest = (isBehind: boolean, lateMs: number) => restAfter(usualTempo, { isUrgent: true, isBehind, lateMs });
  expect(rest(false, 20)).toBeGreaterThan(4 * rest(true, 20));
  expect(rest(false, 60_000)).toBeLessThan(everyMs);
  expect(rest(true, 60_000)).toBe(2 * hurryMs);
});
