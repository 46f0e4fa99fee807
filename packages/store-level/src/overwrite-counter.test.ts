import { expect, it } from "vitest";
import { OverwriteCounter } from "./overwrite-counter.ts";

it.each([
  ["a few small keys", 300, () => 3_000, 16],
  ["more small keys", 300, () => 16_384, 4],
  ["a store that is larger than the buffer", 300, () => 1_000_000, 0],
  ["new keys", 300, (written: number) => written, 0],
  ["large values", 100_000, () => 10, 0],
])("counts the flushes that are due in 131,072 writes of %s", (_, recordBytes, liveRecordsAfter, expected) => {
  const counter = new OverwriteCounter(32 * 1024 ** 2);
  let flushes = 0;
  for (let written = 64; written <= 131_072; written += 64) {
    if (counter.add(64, 64 * recordBytes, liveRecordsAfter(written), 0)) flushes++;
  }
  expect(flushes).toBe(expected);
});

it("allows a burst of 256 flushes, and then one per minute", () => {
  const counter = new OverwriteCounter(32 * 1024 ** 2);
  const flushesAt = (minutes: number): number =>
    Array.from({ length: 1_000 }).filter(() => counter.add(10_000, 1_000_000, 1, minutes * 60_000)).length;
  expect([0, 0.5, 10, 10_000].map(flushesAt)).toEqual([256, 0, 10, 256]);
});
