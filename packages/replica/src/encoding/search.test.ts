import { expect, it } from "vitest";
import { findFirstIndex } from "./search.ts";

it("binary search returns the first index at which the predicate holds", () => {
  for (let length = 0; length <= 9; length++) {
    for (let first = 0; first <= length; first++) {
      expect(findFirstIndex(length, (index) => index >= first)).toBe(first);
    }
  }
});
