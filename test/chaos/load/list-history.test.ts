import { expect, it } from "vitest";
import { type Writer, findListProblem, stateAfter } from "./list-history.ts";

const stepsAt = (...calls: number[]) => calls.map((call) => ({ call, return: call + 1 }));
const writers: readonly [Writer, Writer] = [
  { id: 0, isMover: false, steps: stepsAt(10, 30, 50) },
  { id: 1, isMover: true, steps: stepsAt(20, 40, 60) },
];
const check = (first: ReadonlyMap<number, number>, second: ReadonlyMap<number, number>) =>
  findListProblem(writers, new Map([first, second].entries()), { call: 25, firstEntry: 55 });
const checkCounts = ([first = 0, second = 0]: number[]) =>
  check(stateAfter(writers[0], first), stateAfter(writers[1], second));

it("accepts a list of any instant between its call and its first entry", () => {
  expect(
    [
      [1, 1],
      [2, 1],
      [2, 2],
      [3, 2],
    ].map(checkCounts),
  ).toEqual([undefined, undefined, undefined, undefined]);
});

it("rejects a list that is stale, late or of two points in time", () => {
  expect(
    [
      [1, 0],
      [3, 3],
      [1, 2],
      [9, 2],
    ].map(checkCounts),
  ).toEqual(Array(4).fill(expect.stringContaining("came before")));
});

it("rejects a list with a later write but not an earlier one, or with half a transaction", () => {
  const both = new Map([
    [1, 1],
    [2, 2],
  ]);
  expect(check(new Map([[2, 2]]), stateAfter(writers[1], 1))).toMatch(/^writer 0 never/);
  expect(check(both, both)).toMatch(/^writer 1 never/);
});
