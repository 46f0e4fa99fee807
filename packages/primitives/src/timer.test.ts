import { describe, expect, it, onTestFinished, vi } from "vitest";
import { Timer } from "./timer.ts";

function createTimer() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const clock = {
    now: () => Date.now(),
    after(ms: number, task: () => void) {
      const timeout = setTimeout(task, ms);
      return () => clearTimeout(timeout);
    },
    advance: (ms: number) => vi.advanceTimersByTimeAsync(ms),
  };
  const startMs = clock.now();
  const fired: number[] = [];
  return { clock, startMs, fired, timer: new Timer(clock, (dueMs) => fired.push(dueMs - startMs)) };
}

describe("Timer", () => {
  it("ignores a start while it is running, and can be started again after it has fired", async () => {
    const { clock, timer, fired } = createTimer();
    timer.start(10);
    timer.start(5);
    await clock.advance(20);
    timer.start(5);
    await clock.advance(20);
    expect(fired).toEqual([10, 25]);
  });

  it("fires once, at the earliest time requested", async () => {
    const { clock, startMs, timer, fired } = createTimer();
    for (const delayMs of [Number.POSITIVE_INFINITY, 30, 10, 20]) timer.fireBy(startMs + delayMs);
    await clock.advance(100);
    expect(fired).toEqual([10]);
  });

  it.each([
    ["fires again after cancel", "cancel", [20]],
    ["never fires after stop", "stop", []],
  ] as const)("%s", async (_, end, expected) => {
    const { clock, timer, fired } = createTimer();
    timer.start(10);
    timer[end]();
    timer.start(20);
    await clock.advance(100);
    expect(fired).toEqual(expected);
  });
});
