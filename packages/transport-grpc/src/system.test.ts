// @isolated: replaces globals
import { afterEach, expect, test, vi } from "vitest";
import { systemClock, systemRandom } from "./system.ts";

const busyMs = 6;
const delayMs = 8;

afterEach(() => {
  vi.useRealTimers();
});

/** Blocks the event loop, so that its cached time is stale. */
function blockEventLoop(): void {
  const untilMs = performance.now() + busyMs;
  while (performance.now() < untilMs);
}

test("a timer does not fire before its delay has elapsed, even if the event loop's cached time is stale", async () => {
  const startedAtMs = await new Promise<number>((resolve) => {
    setImmediate(() => {
      blockEventLoop();
      resolve(systemClock.now());
    });
  });
  await new Promise<void>((resolve) => systemClock.after(delayMs, resolve));
  expect(systemClock.now() - startedAtMs).toBeGreaterThanOrEqual(delayMs);
});

test("the clock keeps running when the host program installs fake timers", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setImmediate", "Date", "performance"] });
  const startedAtMs = systemClock.now();
  await new Promise<void>((resolve) => systemClock.defer(resolve));
  await new Promise<void>((resolve) => systemClock.after(delayMs, resolve));
  expect(systemClock.now() - startedAtMs).toBeGreaterThanOrEqual(delayMs);
});

test("a timer with a past deadline runs and one with a distant deadline does not, and neither causes a process warning", async () => {
  const warn = vi.spyOn(process, "emitWarning");
  const distant = vi.fn<() => void>();
  const cancel = systemClock.after(2 ** 40, distant);
  await new Promise<void>((resolve) => systemClock.after(-5, resolve));
  cancel();
  expect([warn.mock.calls, distant.mock.calls]).toEqual([[], []]);
  warn.mockRestore();
});

test("systemRandom does not repeat numbers when it refills its buffer", () => {
  const drawn = Array.from({ length: 2_000 }, () => systemRandom.uint32());
  // Among 2,000 32-bit numbers, one collision occurs once in 2,000 runs, and two practically never.
  expect(new Set(drawn).size).toBeGreaterThanOrEqual(1_999);
});
