import { describe, expect, it } from "vitest";
import { GapDetector } from "./gap-detector.ts";

function rowOf() {
  let runs = 0;
  const gaps = new GapDetector(() => ++runs);
  const take = (after: number, upTo: number, number = 1, atMs = 0) => gaps.take({ after, upTo, number }, atMs);
  return { gaps, take };
}

describe("what a store tells of its batches in a row", () => {
  it("is whole, though an answer overtakes another or comes twice", () => {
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

  it("has missed something if a hole stays open", () => {
    const { gaps, take } = rowOf();
    take(5, 5);
    take(7, 9, 2);
    expect(gaps.look(100)).toBe(false);
    expect(gaps.look(200)).toBe(true);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
    take(9, 10, 2);
    expect(gaps.run).toBe(2);
  });

  it("has missed something if an older question counts again, whose range may have been smaller", () => {
    const { gaps, take } = rowOf();
    take(5, 5, 3);
    take(5, 6, 2);
    expect(gaps).toMatchObject({ number: 2, run: 2 });
  });
});
