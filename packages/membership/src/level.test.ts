import { expect, it } from "vitest";
import { featureLevels } from "./level.ts";

it("R26: no feature is added to a format level that a release already supports", () => {
  const countAt = (level: number): number => Object.values(featureLevels).filter((each) => each === level).length;
  expect([1, 2, 3, 4, 5, 6, 7, 8].map(countAt)).toEqual([0, 1, 1, 2, 0, 0, 1, 3]);
});
