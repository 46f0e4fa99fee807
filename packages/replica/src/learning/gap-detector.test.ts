import { describe, expect, it } from "vitest";
import { GapDetector } from "./gap-detector.ts";

function rowOf() {
  let runs = 0;
  const gaps = new GapDetector(() => ++runs);
  const take = (after: number, upTo: number, number = 1, atMs = 0) => gaps.take({ after, upTo, number }, atMs);
  return { gaps, take };
}

describe("GapDetector", () => {
  it("reports no gap if notifications are reordered or duplicated", () => {
    const { gaps, take } = rowOf();
    take(5, 5);
    expect(gaps).toMatchObject({ number: 1, run: 1 });
    take(7, 9, 2);
    expect(gaps.number).toBe(1);
    take(5, 5);
    take(5, 7);
    expect(gaps).toMatchObject({ number: 2, run: 1 });
    expect(gaps.look(10_000)).toBe(false);
  });

  it("starts a new run if a gap is not filled in time", () => {
    const { gaps, take } = rowOf();
    take(5, 5);
    take(7, 9, 2);
    expect(gaps.look(100)).toBe(false);
    expect(gaps.look(200)).toBe(true);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
    take(9, 10, 2);
    expect(gaps.run).toBe(2);
  });

  it("starts a new run if new batches arrive under an older subscription, whose range may be narrower", () => {
    const { gaps, take } = rowOf();
    take(5, 5, 3);
    take(5, 6, 2);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
  });
});
