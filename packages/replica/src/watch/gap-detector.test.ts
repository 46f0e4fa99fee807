import { describe, expect, it } from "vitest";
import { GapDetector } from "./gap-detector.ts";

function createDetector() {
  let runs = 0;
  const gaps = new GapDetector(() => ++runs);
  const receive = (after: number, upTo: number, number = 1, atMs = 0) => gaps.receive({ after, upTo, number }, atMs);
  return { gaps, take: receive };
}

describe("GapDetector", () => {
  it("reports no gap if notifications are reordered or duplicated", () => {
    const { gaps, take: receive } = createDetector();
    receive(5, 5);
    expect(gaps).toMatchObject({ number: 1, run: 1 });
    receive(7, 9, 2);
    expect(gaps.number).toBe(1);
    receive(5, 5);
    receive(5, 7);
    expect(gaps).toMatchObject({ number: 2, run: 1 });
    expect(gaps.expireGap(10_000)).toBe(false);
  });

  it("starts a new notification sequence if a gap is not filled in time", () => {
    const { gaps, take: receive } = createDetector();
    receive(5, 5);
    receive(7, 9, 2);
    expect(gaps.expireGap(100)).toBe(false);
    expect(gaps.expireGap(200)).toBe(true);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
    receive(9, 10, 2);
    expect(gaps.run).toBe(2);
  });

  it("treats a notification from an outdated subscription as a gap, because it may cover fewer keys", () => {
    const { gaps, take: receive } = createDetector();
    receive(5, 5, 3);
    receive(5, 6, 2);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
  });
});
