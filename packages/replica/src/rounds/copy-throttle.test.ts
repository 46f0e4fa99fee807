import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { CopyThrottle } from "./copy-throttle.ts";

const [near, far] = ["near", "far"] as StoreId[] as [StoreId, StoreId];

it("grows while stores answer at once, however far away they are, and has an end", () => {
  const throttle = new CopyThrottle(100);
  const first = throttle.entriesMax;
  for (let page = 0; page < 3; page++) {
    throttle.answered(near, 3);
    throttle.answered(far, 200 + 20 * page);
  }
  expect(throttle.entriesMax).toBeGreaterThan(2 * first);
  for (let page = 0; page < 100; page++) throttle.answered(near, 3);
  expect(throttle.entriesMax).toBe(1_024);
  expect(throttle.restMs).toBe(0);
});

it("goes slowly as soon as a store is busy, and never stands still", () => {
  const throttle = new CopyThrottle(100);
  const first = throttle.entriesMax;
  for (let page = 0; page < 100; page++) throttle.answered(near, 3);
  throttle.answered(near, 30);
  expect(throttle.entriesMax).toBe(512);
  expect(throttle.restMs).toBeGreaterThan(0);
  for (let page = 0; page < 100; page++) throttle.answered(near, 30);
  expect(throttle.entriesMax).toBe(first);
  throttle.answered(near, 10_000);
  expect(throttle.restMs).toBe(100);
  throttle.answered(near, 3);
  expect(throttle.restMs).toBe(0);
});
