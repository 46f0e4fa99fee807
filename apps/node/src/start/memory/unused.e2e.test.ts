import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it, onTestFinished, vi } from "vitest";
import { startYoungBufferCollection } from "./unused.ts";

const mebibyte = 1024 ** 2;
/** A script that allocates 60 large values, each of which lives long enough to leave the young generation. */
const busy = `
  import { setTimeout as sleep } from "node:timers/promises";
  import { collectUnusedBuffers } from ${JSON.stringify(new URL("unused.ts", import.meta.url).href)};
  collectUnusedBuffers(${8 * mebibyte});
  const before = process.memoryUsage().arrayBuffers;
  const used = [];
  let most = 0;
  for (let count = 0; count < 60; count++) {
    used.push(Buffer.alloc(${mebibyte}));
    if (used.length > 4) used.shift();
    await sleep(25);
    most = Math.max(most, process.memoryUsage().arrayBuffers - before);
  }
  console.log(most);
`;

it("unreferenced large buffers are collected before they accumulate", { timeout: 60_000 }, async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", busy]);
  // The bound covers the allowed garbage, the four live values, and those allocated between two checks.
  expect(Number(stdout)).toBeLessThan(24 * mebibyte);
});

it("newly allocated buffers trigger one minor garbage collection, and surviving buffers trigger no further one", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const collect = vi.fn<(options: object) => void>();
  let held = 500 * mebibyte;
  startYoungBufferCollection(collect, () => held);
  const countCollectionsAt = (mebibytes: number): number => {
    held = mebibytes * mebibyte;
    vi.advanceTimersByTime(1_000);
    return collect.mock.calls.length;
  };
  expect([510, 520, 520, 505, 515, 525].map(countCollectionsAt)).toEqual([0, 1, 1, 1, 1, 2]);
  expect(collect).toHaveBeenLastCalledWith({ type: "minor" });
});
