import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it, onTestFinished, vi } from "vitest";
import { freeYoungBuffers } from "./unused.ts";

const mebibyte = 1024 ** 2;
/** A process in which 60 values come and go, and each lives long enough to be no young object any more. */
const busy = `
  import { setTimeout as sleep } from "node:timers/promises";
  import { freeUnused } from ${JSON.stringify(new URL("unused.ts", import.meta.url).href)};
  freeUnused(${8 * mebibyte});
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

it("large values that are not used any more leave the memory soon", { timeout: 60_000 }, async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", busy]);
  // What may be unused, four that are used, and those of the moments until somebody looks.
  expect(Number(stdout)).toBeLessThan(24 * mebibyte);
});

it("new buffers trigger one minor collection, and those that survive it trigger no more", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const collect = vi.fn<(options: object) => void>();
  let held = 500 * mebibyte;
  freeYoungBuffers(collect, () => held);
  const collectionsAt = (mebibytes: number): number => {
    held = mebibytes * mebibyte;
    vi.advanceTimersByTime(1_000);
    return collect.mock.calls.length;
  };
  expect([510, 520, 520, 505, 515, 525].map(collectionsAt)).toEqual([0, 1, 1, 1, 1, 2]);
  expect(collect).toHaveBeenLastCalledWith({ type: "minor" });
});
