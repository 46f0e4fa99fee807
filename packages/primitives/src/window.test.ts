import { describe, expect, it } from "vitest";
import { createRandom } from "./random.ts";
import { CongestionWindow } from "./window.ts";

const limits = { sizeMin: 64, sizeMax: 8_192, delayMsMax: 100 };

/** Fills the window with work of size 1, all of which takes `tookMs`. Returns the size afterwards. */
function roundTrip(window: CongestionWindow, tookMs: number, fraction = 1): number {
  const inFlight = fraction * window.size;
  for (let count = 0; count < inFlight; count++) window.record(1, inFlight, tookMs);
  return window.size;
}

function createGrownWindow(isBackground = false): CongestionWindow {
  const window = new CongestionWindow({ ...limits, isBackground });
  for (let count = 0; count < 10; count++) roundTrip(window, 5);
  return window;
}

/**
 * Keeps the window full for a minute. Each request passes a FIFO server, and then takes `latencyMs` more. Returns the
 * requests per millisecond and the longest wait for the server, both of the last 20 s.
 */
function saturate(serviceMs: number, latencyMs: (nowMs: number) => number) {
  const window = new CongestionWindow(limits);
  const endingAt = new Map<number, { startedAtMs: number; inFlight: number }[]>();
  let [inFlight, freeAtMs, ended, queuedMs] = [0, 0, 0, 0];
  for (let nowMs = 0; nowMs < 60_000; nowMs++) {
    if (nowMs === 40_000) [ended, queuedMs] = [0, 0];
    for (const request of endingAt.get(nowMs) ?? []) {
      window.record(1, Math.max(request.inFlight, inFlight--), nowMs - request.startedAtMs);
      ended++;
    }
    endingAt.delete(nowMs);
    while (inFlight < window.size) {
      queuedMs = Math.max(queuedMs, freeAtMs - nowMs);
      freeAtMs = Math.max(freeAtMs, nowMs) + serviceMs;
      const endMs = Math.ceil(freeAtMs + latencyMs(nowMs));
      endingAt.getOrInsert(endMs, []).push({ startedAtMs: nowMs, inFlight: ++inFlight });
    }
  }
  return { rate: ended / 20_000, queuedMs };
}

describe("CongestionWindow", () => {
  it("doubles in each round trip while nothing queues, and stays at the allowed delay", () => {
    const window = new CongestionWindow({ ...limits, isBackground: true });
    expect([20, 20, 120, 120].map((ms) => roundTrip(window, ms))).toEqual([128, 256, 256, 256]);
    expect(createGrownWindow().size).toBe(limits.sizeMax);
  });

  it("does not take a queue for the baseline because one slow request ran alone", () => {
    const window = createGrownWindow();
    roundTrip(window, 500);
    window.record(1, 1, 500);
    expect(window.baselineMs).toBe(5);
  });

  it("expects work to be fast again as soon as the queue has drained", () => {
    const window = createGrownWindow();
    for (let count = 0; count < 3; count++) roundTrip(window, 2_000);
    expect(window.expectedMs(limits.sizeMax)).toBeGreaterThan(1_000);
    expect(window.expectedMs(1)).toBeLessThan(10);
  });

  it("does not grow while it is mostly unused", () => {
    expect(roundTrip(new CongestionWindow(limits), 5, 0.25)).toBe(limits.sizeMin);
  });

  it.each([1, 4])("halves at most in one slow round trip with %d windows in flight, and recovers", (windows) => {
    const window = createGrownWindow();
    expect(roundTrip(window, 5_000, windows)).toBeGreaterThanOrEqual(limits.sizeMax / 2);
    expect(window.size).toBeLessThan(0.65 * limits.sizeMax);
    expect(roundTrip(window, 5)).toBe(limits.sizeMax);
  });

  it("shrinks after timeouts, and does not take them for the normal duration", () => {
    const window = createGrownWindow();
    for (let count = 0; count < 20; count++) window.recordTimeout(window.size, window.size);
    expect([window.size, window.baselineMs]).toEqual([limits.sizeMin, 5]);
  });

  it("stays small in the background while others keep the queue long, and reports the excess", () => {
    const window = createGrownWindow(true);
    for (let count = 0; count < 20; count++) roundTrip(window, 300);
    expect([window.size, window.record(1, 1, 300), window.record(1, 1, 50)]).toEqual([limits.sizeMin, 195, 0]);
  });

  it("ignores the size of empty work", () => {
    const window = new CongestionWindow(limits);
    window.record(0, 0, 5);
    window.recordTimeout(0, 0);
    expect([window.size, window.baselineMs]).toEqual([limits.sizeMin, 5]);
  });

  it("returns toward its first size while it is mostly unused", () => {
    const window = new CongestionWindow({ sizeMin: 1, sizeFirst: 8, sizeMax: 1_000, delayMsMax: 100 });
    for (let count = 0; count < 500; count++) window.record(1, window.size, 1);
    expect(window.size).toBeGreaterThan(400);
    for (let count = 0; count < 2_000; count++) window.record(1, 1, 1);
    expect(window.size).toBeCloseTo(8, 0);
  });

  const random = createRandom(Number(process.env["SEED"]));
  it.each<[string, (nowMs: number) => number]>([
    ["is near", () => 1],
    ["is distant", () => 300],
    ["becomes distant", (nowMs) => (nowMs < 10_000 ? 1 : 300)],
    ["is slow at first", (nowMs) => (nowMs === 0 ? 2_000 : 1)],
    ["takes one or three round trips", () => (random() < 0.2 ? 100 : 300)],
    ["answers half of the requests at once", () => (random() < 0.5 ? 0 : 300)],
    ["takes seconds for a few requests", () => (random() < 0.01 ? 3_000 : 5)],
  ])("keeps a server busy and its queue short if it %s", (_, latencyMs) => {
    const { rate, queuedMs } = saturate(0.2, latencyMs);
    expect(rate).toBeGreaterThan(0.95 * 5);
    expect(queuedMs).toBeLessThan(3 * limits.delayMsMax);
  });

  it("takes no longer than before if the server becomes near under load", () => {
    const { queuedMs } = saturate(0.2, (nowMs) => (nowMs < 10_000 ? 300 : 1));
    expect(queuedMs).toBeLessThan(1.05 * (300 + limits.delayMsMax));
  });
});
