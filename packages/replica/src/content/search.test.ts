import { expect, it } from "vitest";
import { firstPlace } from "./search.ts";

it("binary search returns the first index at which the predicate holds", () => {
  for (let places = 0; places <= 9; places++) {
    for (let first = 0; first <= places; first++) {
      expect(firstPlace(places, (place) => place >= first)).toBe(first);
    }
  }
});
