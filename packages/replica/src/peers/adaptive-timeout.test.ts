import { expect, it } from "vitest";
import { AdaptiveTimeout } from "./adaptive-timeout.ts";

const roundMs = 300;

it("the phase timeout starts at the round timeout, grows while phases are slow, and shrinks again", () => {
  const timeouts = new AdaptiveTimeout(roundMs);
  expect(timeouts.timeoutMs).toBe(roundMs);
  for (let phase = 0; phase < 50; phase++) timeouts.recordVerdict(0, undefined, 100);
  expect(timeouts.timeoutMs).toBeGreaterThan(1.3 * roundMs);
  for (let phase = 0; phase < 50; phase++) timeouts.recordVerdict(0, undefined, 2);
  expect(timeouts.timeoutMs).toBe(roundMs);
});

it("the phase timeout grows after timeouts, up to twice the round timeout", () => {
  const timeouts = new AdaptiveTimeout(roundMs);
  for (let phase = 0; phase < 50; phase++) timeouts.recordTimeout(timeouts.timeoutMs);
  expect(timeouts.timeoutMs).toBe(2 * roundMs);
});

it("the latency estimate ignores timeouts, and counts a process pause only once", () => {
  const timeouts = new AdaptiveTimeout(roundMs);
  for (let phase = 0; phase < 50; phase++) timeouts.recordVerdict(10 * phase, undefined, 10 * phase + 10);
  expect(timeouts.latencyMs).toBeCloseTo(10);
  for (let phase = 0; phase < 50; phase++) timeouts.recordTimeout(roundMs);
  expect(timeouts.latencyMs).toBeCloseTo(10);
  for (let phase = 0; phase < 50; phase++) timeouts.recordVerdict(1_000, undefined, 1_210);
  expect(timeouts.latencyMs).toBeCloseTo(70);
});
