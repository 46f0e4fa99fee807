import { describe, expect, it } from "vitest";
import { computeForwardTimeouts } from "./timeouts.ts";

describe("the timeout of a forwarded operation", () => {
  it("is four times the recent latency, and from 30 to 80 ms for a nearby node", () => {
    expect(computeForwardTimeouts(undefined, 0).silentMs).toBe(30);
    expect(computeForwardTimeouts(2, 1).silentMs).toBe(30);
    expect(computeForwardTimeouts(12, 1).silentMs).toBe(48);
    expect(computeForwardTimeouts(30, 1).silentMs).toBe(80);
  });

  it("always exceeds the expected response time of a distant or slow node", () => {
    expect(computeForwardTimeouts(undefined, 200).silentMs).toBeGreaterThanOrEqual(300);
    expect(computeForwardTimeouts(210, 200).silentMs).toBeLessThan(500);
    expect(computeForwardTimeouts(60, 1).silentMs).toBe(120);
  });

  it("grows by 100 ms per unanswered megabyte, up to 200 ms", () => {
    const timeouts = [9_000, 1_000_000, 50_000_000].map((bytes) => computeForwardTimeouts(2, 1, bytes).silentMs);
    expect(timeouts).toEqual([30, 130, 230]);
  });

  it("is longer for a node that is still sending other messages", () => {
    expect(computeForwardTimeouts(2, 1).longestMs).toBe(120);
  });
});
