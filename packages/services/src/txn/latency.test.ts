import { describe, expect, it } from "vitest";
import { ForwardingLatency } from "./latency.ts";

/** A node whose local transactions take 3 ms. */
function setUp() {
  const latency = new ForwardingLatency();
  latency.local(0, 3);
  let nowMs = 3;
  return {
    /** Forwards transactions one after another. */
    relay: (count: number, tookMs: number): void => {
      for (let index = 0; index < count; index++) latency.relayed(nowMs, (nowMs += tookMs));
    },
    idle: (ms: number): void => void (nowMs += ms),
    /** Runs transactions locally until forwarding is allowed again, and returns how long that took. */
    suspendedMs: (tookMs = 1): number => {
      const startedAtMs = nowMs;
      while (latency.isSlow(nowMs)) latency.local(nowMs, (nowMs += tookMs));
      return nowMs - startedAtMs;
    },
  };
}

describe("transaction forwarding", () => {
  it("continues after one slow transaction among fast ones", () => {
    const { relay, suspendedMs } = setUp();
    relay(80, 5);
    relay(1, 200);
    expect(suspendedMs()).toBe(0);
  });

  it("is suspended for longer after each slow measurement window, up to 30 s, until a window is fast", () => {
    const { relay, suspendedMs } = setUp();
    const measureSuspension = (tookMs: number): number => {
      relay(500 / tookMs, tookMs);
      return suspendedMs();
    };
    expect([50, 50, 50, 50, 50, 5, 50].map(measureSuspension)).toEqual([2_000, 4_000, 8_000, 16_000, 30_000, 0, 2_000]);
  });

  it("is suspended if it is slow in bursts that are shorter than a measurement window", () => {
    const { relay, idle, suspendedMs } = setUp();
    relay(5, 50);
    idle(60_000);
    relay(5, 50);
    expect(suspendedMs()).toBe(2_000);
  });

  it("resumes if local transactions turn out to be equally slow", () => {
    const { relay, suspendedMs } = setUp();
    relay(10, 50);
    expect(suspendedMs(40)).toBe(2_000);
    relay(10, 50);
    expect(suspendedMs()).toBe(0);
  });
});
