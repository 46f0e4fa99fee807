import { expect, it, onTestFinished, vi } from "vitest";
import { collectUnusedBuffers } from "./unused.ts";

const mebibyte = 1024 ** 2;

it("newly allocated buffers trigger one minor garbage collection, and surviving buffers trigger no further one", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const collect = vi.fn<(options: object) => void>();
  let held = 500 * mebibyte;
  collectUnusedBuffers(1_024 * mebibyte, collect, () => held);
  const countCollectionsAt = (mebibytes: number): number => {
    held = mebibytes * mebibyte;
    vi.advanceTimersByTime(1_000);
    return collect.mock.calls.length;
  };
  expect([510, 520, 520, 505, 515, 525].map(countCollectionsAt)).toEqual([0, 1, 1, 1, 1, 2]);
  expect(collect).toHaveBeenLastCalledWith({ type: "minor" });
});
