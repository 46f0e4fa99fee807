import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { StallDetector } from "./outgoing.ts";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

function createDetector(countReceived = () => 0) {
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
  const stallDetector = new StallDetector(clock, () => noticed++, countReceived);
  /** Simulates a process pause: the clock advances, but no timers fire. */
  const pause = (ms: number): void => {
    pausedMs += ms;
  };
  return { stallDetector, pause, noticed: () => noticed };
}

describe("StallDetector", () => {
  it("reports an unanswered request once, and nothing while no request is outstanding", () => {
    const { stallDetector, noticed } = createDetector();
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(0);
    stallDetector.recordRequest(100);
    stallDetector.recordRequest(100);
    vi.advanceTimersByTime(400);
    expect(noticed()).toBe(1);
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(1);
  });

  it("extends its timeout according to the peer's recent latency", () => {
    const { stallDetector, noticed } = createDetector();
    stallDetector.recordRequest(100);
    vi.advanceTimersByTime(200);
    stallDetector.recordResponse();
    stallDetector.recordRequest(100);
    vi.advanceTimersByTime(500);
    expect(noticed()).toBe(0);
    vi.advanceTimersByTime(500);
    expect(noticed()).toBe(1);
  });

  it("R87: reports nothing while bytes arrive, and a stall once they stop", () => {
    let receivedBytes = 0;
    const { stallDetector, noticed } = createDetector(() => receivedBytes);
    stallDetector.recordRequest(100);
    for (; receivedBytes < 40; receivedBytes++) vi.advanceTimersByTime(200);
    expect(noticed()).toBe(0);
    vi.advanceTimersByTime(3_000);
    expect(noticed()).toBe(1);
  });

  it("does not count a pause of the local process toward the timeout", () => {
    const { stallDetector, pause, noticed } = createDetector();
    stallDetector.recordRequest(100);
    pause(5_000);
    // The timer fires late, before the responses that arrived during the pause have been read.
    vi.advanceTimersByTime(260);
    expect(noticed()).toBe(0);
    stallDetector.recordResponse();
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(0);
  });
});
