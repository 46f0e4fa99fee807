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

it.each([
  [10, ["minor"]],
  [20, ["minor", "major"]],
])("on a small node, %i MiB of buffers that survive a minor collection cause %j in one poll", (survivors, types) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let held = 10 * mebibyte;
  const collect = vi.fn<(options: { type: string }) => void>(() => void (held = survivors * mebibyte));
  collectUnusedBuffers(128 * mebibyte, collect, () => held);
  held = 20 * mebibyte;
  vi.advanceTimersToNextTimer();
  expect(collect.mock.calls.map(([{ type }]) => type)).toEqual(types);
});
