import { describe, expect, it } from "vitest";
import { Row } from "./gap-detector.ts";

function rowOf() {
  let runs = 0;
  const row = new Row(() => ++runs);
  const take = (after: number, upTo: number, number = 1, atMs = 0) => row.take({ after, upTo, number }, atMs);
  return { row, take };
}

describe("what a store tells of its batches in a row", () => {
  it("is whole, though an answer overtakes another or comes twice", () => {
    const { row, take } = rowOf();
    take(5, 5);
    expect(row).toMatchObject({ number: 1, run: 1 });
    take(7, 9, 2);
    expect(row.number).toBe(1);
    take(5, 5);
    take(5, 7);
    expect(row).toMatchObject({ number: 2, run: 1 });
    expect(row.look(10_000)).toBe(false);
  });

  it("has missed something if a hole stays open", () => {
    const { row, take } = rowOf();
    take(5, 5);
    take(7, 9, 2);
    expect(row.look(100)).toBe(false);
    expect(row.look(200)).toBe(true);
    expect(row).toMatchObject({ number: 2, run: 2 });
    take(9, 10, 2);
    expect(row.run).toBe(2);
  });

  it("has missed something if an older question counts again, whose range may have been smaller", () => {
    const { row, take } = rowOf();
    take(5, 5, 3);
    take(5, 6, 2);
    expect(row).toMatchObject({ number: 2, run: 2 });
  });
});
