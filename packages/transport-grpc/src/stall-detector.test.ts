import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Silence } from "./stall-detector.ts";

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
  const silence = new Silence(clock, () => noticed++);
  /** The clock goes on while the timers of this process do not. */
  const pause = (ms: number): void => {
    pausedMs += ms;
  };
  return { silence, pause, noticed: () => noticed };
}

describe("a question without an answer", () => {
  it("is noticed once, and not while nothing is asked", () => {
    const { silence, noticed } = listen();
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(0);
    silence.asked(100);
    silence.asked(100);
    vi.advanceTimersByTime(400);
    expect(noticed()).toBe(1);
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(1);
  });

  it("is given the time that the peer took of late", () => {
    const { silence, noticed } = listen();
    silence.asked(100);
    vi.advanceTimersByTime(200);
    silence.heard();
    silence.asked(100);
    vi.advanceTimersByTime(500);
    expect(noticed()).toBe(0);
    vi.advanceTimersByTime(500);
    expect(noticed()).toBe(1);
  });

  it("is not counted while this process stood still itself", () => {
    const { silence, pause, noticed } = listen();
    silence.asked(100);
    pause(5_000);
    // The timer runs late, before what arrived meanwhile is read.
    vi.advanceTimersByTime(260);
    expect(noticed()).toBe(0);
    silence.heard();
    vi.advanceTimersByTime(10_000);
    expect(noticed()).toBe(0);
  });
});
