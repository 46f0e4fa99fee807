import { describe, expect, it } from "vitest";
import { GapDetector } from "./gap-detector.ts";

function createDetector() {
  let runs = 0;
  const gaps = new GapDetector(() => ++runs);
  const take = (after: number, upTo: number, number = 1, atMs = 0) => gaps.receive({ after, upTo, number }, atMs);
  return { gaps, take };
}

describe("GapDetector", () => {
  it("reports no gap if notifications are reordered or duplicated", () => {
    const { gaps, take } = createDetector();
    take(5, 5);
    expect(gaps).toMatchObject({ number: 1, run: 1 });
    take(7, 9, 2);
    expect(gaps.number).toBe(1);
    take(5, 5);
    take(5, 7);
    expect(gaps).toMatchObject({ number: 2, run: 1 });
    expect(gaps.expireGap(10_000)).toBe(false);
  });

  it("starts a new run if a gap is not filled in time", () => {
    const { gaps, take } = createDetector();
    take(5, 5);
    take(7, 9, 2);
    expect(gaps.expireGap(100)).toBe(false);
    expect(gaps.expireGap(200)).toBe(true);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
    take(9, 10, 2);
    expect(gaps.run).toBe(2);
  });

  it("starts a new run if new batches arrive under an older subscription, whose range may be narrower", () => {
    const { gaps, take } = createDetector();
    take(5, 5, 3);
    take(5, 6, 2);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
  });
});
