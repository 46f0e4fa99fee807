import { expect, it } from "vitest";
import { FreedRanges } from "./freed-ranges.ts";

/** A store of 4 GB. */
const [records, recordBytes] = [40_000, 100_000];
const offsetOf = async (key: string) => (Number.parseInt(key, 10) + Number(key.endsWith("\0"))) * recordBytes;
const scattered = (index: number) => (index * 7_919) % records;

function free(ranges: FreedRanges, count: number, positionOf: (index: number) => number): FreedRanges {
  for (let index = 0; index < count; index++) {
    const key = String(positionOf(index)).padStart(6, "0");
    ranges.add({ from: key, to: key, bytes: recordBytes });
  }
  return ranges;
}

/** Takes all due ranges. Returns the records freed, the records compacted, and the most compacted at once. */
async function drain(ranges: FreedRanges) {
  const total = { freed: 0, compacted: 0, largest: 0 };
  for (;;) {
    const range = await ranges.takeDue(records * recordBytes, offsetOf);
    if (range === undefined) return total;
    const width = Number(range.to) - Number(range.from) + 1;
    total.freed += range.bytes / recordBytes;
    total.compacted += width;
    total.largest = Math.max(total.largest, width);
  }
}

it("compacts two distant ranges without the data between them", async () => {
  const { freed, compacted } = await drain(free(new FreedRanges(), 2_000, (at) => (at < 1_000 ? at : 30_000 + at)));
  expect(freed).toBeGreaterThan(1_950);
  expect(compacted).toBeLessThanOrEqual(2_000);
});

it("compacts scattered deletions only when they are dense enough, in bounded steps", async () => {
  const ranges = free(new FreedRanges(), 2_000, scattered);
  expect((await drain(ranges)).compacted).toBe(0);
  const { freed, compacted, largest } = await drain(free(ranges, 18_000, (index) => scattered(2_000 + index)));
  expect(freed).toBeGreaterThan(18_000);
  expect(compacted).toBeLessThan(3 * freed);
  expect(largest * recordBytes).toBeLessThanOrEqual(256 * 1024 ** 2);
});

it("keeps up with a queue among scattered deletions", async () => {
  const ranges = free(new FreedRanges(), 1_000, scattered);
  let backlog = 0;
  for (let head = 0; head < 3_000; head += 100) {
    backlog += 100 - (await drain(free(ranges, 100, (index) => head + index))).freed;
    expect(backlog).toBeLessThan(300);
  }
});

it("measures a bounded number of ranges, and keeps them if that fails", async () => {
  const ranges = free(new FreedRanges(), records, scattered);
  await expect(ranges.takeDue(1e9, () => Promise.reject(new Error("closed")))).rejects.toThrow("closed");
  let calls = 0;
  expect((await ranges.takeDue(1e9, async () => calls++))?.bytes).toBe(records * recordBytes);
  expect(calls).toBeLessThanOrEqual(2 * 257);
});
