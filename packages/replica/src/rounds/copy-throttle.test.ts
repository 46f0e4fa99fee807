import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { Stride } from "./copy-throttle.ts";

const [near, far] = ["near", "far"] as StoreId[] as [StoreId, StoreId];

it("grows while stores answer at once, however far away they are, and has an end", () => {
  const stride = new Stride(100);
  const first = stride.entriesMax;
  for (let page = 0; page < 3; page++) {
    stride.answered(near, 3);
    stride.answered(far, 200 + 20 * page);
  }
  expect(stride.entriesMax).toBeGreaterThan(2 * first);
  for (let page = 0; page < 100; page++) stride.answered(near, 3);
  expect(stride.entriesMax).toBe(1_024);
  expect(stride.restMs).toBe(0);
});

it("goes slowly as soon as a store is busy, and never stands still", () => {
  const stride = new Stride(100);
  const first = stride.entriesMax;
  for (let page = 0; page < 100; page++) stride.answered(near, 3);
  stride.answered(near, 30);
  expect(stride.entriesMax).toBe(512);
  expect(stride.restMs).toBeGreaterThan(0);
  for (let page = 0; page < 100; page++) stride.answered(near, 30);
  expect(stride.entriesMax).toBe(first);
  stride.answered(near, 10_000);
  expect(stride.restMs).toBe(100);
  stride.answered(near, 3);
  expect(stride.restMs).toBe(0);
});
