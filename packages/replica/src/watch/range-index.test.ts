import { describe, expect, it } from "vitest";
import type { KeyRange } from "../api/listing.ts";
import { isInRange, keyAfter, withPrefix } from "../encoding/keys.ts";
import { seededRandom } from "../test-support/cluster.test-support.ts";
import { RangeIndex } from "./range-index.ts";

describe("RangeIndex", () => {
  it("finds the same ranges for a key as a linear search, while ranges are added and removed", () => {
    const random = seededRandom(3);
    const randomLetter = () => "abc".charAt(random.uint32() % 3);
    const randomKey = () => Array.from({ length: random.uint32() % 4 }, randomLetter).join("");
    const randomRange = (): KeyRange => {
      const key = randomKey();
      const kinds = [withPrefix(key), { from: key, end: keyAfter(key) }, { from: key, end: `${key}b` }];
      return kinds[random.uint32() % 3] ?? withPrefix("");
    };
    const index = new RangeIndex<string>();
    const ranges = new Map<string, KeyRange>();
    for (let turn = 0; turn < 2_000; turn++) {
      const range = randomRange();
      const name = JSON.stringify(range);
      if (ranges.delete(name)) index.remove(range, name);
      else {
        ranges.set(name, range);
        index.add(range, name);
      }
      const key = randomKey();
      const found = [...ranges].filter(([, each]) => isInRange(key, each)).map(([each]) => each);
      expect(index.valuesFor(key).toSorted(), key).toEqual(found.toSorted());
    }
  });
});
