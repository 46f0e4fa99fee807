import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { CopyThrottle } from "./copy-throttle.ts";

const [near, far] = ["near", "far"] as StoreId[] as [StoreId, StoreId];

it("the copy page size grows to its maximum while stores respond promptly, even distant ones", () => {
  const throttle = new CopyThrottle(100);
  const first = throttle.entriesMax;
  for (let page = 0; page < 3; page++) {
    throttle.recordPage(near, 3);
    throttle.recordPage(far, 200 + 20 * page);
  }
  expect(throttle.entriesMax).toBeGreaterThan(2 * first);
  for (let page = 0; page < 100; page++) throttle.recordPage(near, 3);
  expect(throttle.entriesMax).toBe(1_024);
  expect(throttle.pauseMs).toBe(0);
});

it("the copy slows down when a store is busy, but keeps a minimum page size and a bounded pause", () => {
  const throttle = new CopyThrottle(100);
  const first = throttle.entriesMax;
  for (let page = 0; page < 100; page++) throttle.recordPage(near, 3);
  throttle.recordPage(near, 30);
  expect(throttle.entriesMax).toBe(512);
  expect(throttle.pauseMs).toBeGreaterThan(0);
  for (let page = 0; page < 100; page++) throttle.recordPage(near, 30);
  expect(throttle.entriesMax).toBe(first);
  throttle.recordPage(near, 10_000);
  expect(throttle.pauseMs).toBe(100);
  throttle.recordPage(near, 3);
  expect(throttle.pauseMs).toBe(0);
});
