import { describe, expect, it } from "vitest";
import type { KeyRange } from "../api/listing.ts";
import { isInRange, keyAfter, withPrefix } from "../content/ranges.ts";
import { seededRandom } from "../test-support/cluster.test-support.ts";
import { RangeIndex } from "./range-index.ts";

describe("RangeIndex", () => {
  it("finds the same ranges for a key as a linear search, while ranges are added and removed", () => {
    const random = seededRandom(3);
    const letters = () => "abc".charAt(random.uint32() % 3);
    const text = () => Array.from({ length: random.uint32() % 4 }, letters).join("");
    const draw = (): KeyRange => {
      const key = text();
      const kinds = [withPrefix(key), { from: key, end: keyAfter(key) }, { from: key, end: `${key}b` }];
      return kinds[random.uint32() % 3] ?? withPrefix("");
    };
    const index = new RangeIndex<string>();
    const ranges = new Map<string, KeyRange>();
    for (let turn = 0; turn < 2_000; turn++) {
      const range = draw();
      const name = JSON.stringify(range);
      if (ranges.delete(name)) index.remove(range, name);
      else {
        ranges.set(name, range);
        index.add(range, name);
      }
      const key = text();
      const found = [...ranges].filter(([, each]) => isInRange(key, each)).map(([each]) => each);
      expect(index.of(key).toSorted(), key).toEqual(found.toSorted());
    }
  });
});
