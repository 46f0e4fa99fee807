import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { StallDetector } from "./stall-detector.ts";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

function listen() {
  let noticed = 0;
  let pausedMs = 0;
  const clock = {
    now: () => performance.now() + pausedMs,
    after: (delayMs: number, task: () => void) => {
      const timer = setTimeout(task, delayMs);
      return () => clearTimeout(timer);
    },
    defer: (task: () => void) => setImmediate(task),
  };
  const stallDetector = new StallDetector(clock, () => noticed++);
  /** The clock goes on while the timers of this process do not. */
  const pause = (ms: number): void => {
    pausedMs += ms;
  };
  return { stallDetector, pause, noticed: () => noticed };
}

describe("a question without an answer", () => {
  it("is noticed once, and not while nothing is asked", () => {
    const { stallDetector, noticed } = listen();
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(0);
    stallDetector.asked(100);
    stallDetector.asked(100);
    vi.advanceTimersByTime(400);
    expect(noticed()).toBe(1);
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(1);
  });

  it("is given the time that the peer took of late", () => {
    const { stallDetector, noticed } = listen();
    stallDetector.asked(100);
    vi.advanceTimersByTime(200);
    stallDetector.heard();
    stallDetector.asked(100);
    vi.advanceTimersByTime(500);
    expect(noticed()).toBe(0);
    vi.advanceTimersByTime(500);
    expect(noticed()).toBe(1);
  });

  it("is not counted while this process stood still itself", () => {
    const { stallDetector, pause, noticed } = listen();
    stallDetector.asked(100);
    pause(5_000);
    // The timer runs late, before what arrived meanwhile is read.
    vi.advanceTimersByTime(260);
    expect(noticed()).toBe(0);
    stallDetector.heard();
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(0);
  });
});
