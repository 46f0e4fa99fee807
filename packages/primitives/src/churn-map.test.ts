import { expect, test } from "vitest";
import { ChurnMap } from "./churn-map.ts";

test("a ChurnMap keeps its entries and their order through many deletions", () => {
  const map = new ChurnMap<number, string>();
  map.set(-9, "old");
  for (let key = 0; key < 2_000; key++) {
    map.set(key, `v${key}`);
    expect(map.delete(key - 2)).toBe(key >= 2);
  }
  expect(map.keys()).toEqual([-9, 1_998, 1_999]);
  expect(map.values()).toEqual(["old", "v1998", "v1999"]);
});

test("every entry of a ChurnMap can be deleted while iterating over it", () => {
  const map = new ChurnMap<number, number>();
  for (let key = 0; key < 2_000; key++) map.set(key, key);
  expect(map.keys().filter((key) => map.delete(key))).toHaveLength(2_000);
  expect(map.size).toBe(0);
});
