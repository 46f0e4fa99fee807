import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { compareKeys, cursorBefore, keyAfter, withPrefix } from "./keys.ts";

/** Characters at the boundaries of the code point ranges that a key can contain. */
const edges = ["\u0000", "\u0001", "a", "b", "\ud7ff", "\ue000", "\uffff", "\u{10000}", "\u{10ffff}"];
const key = fc.array(fc.constantFrom(...edges), { minLength: 1, maxLength: 4 }).map((points) => points.join(""));

describe("key ranges", () => {
  it("withPrefix covers exactly the keys that start with the prefix", async () => {
    await fc.assert(
      fc.property(key, key, (prefix, other) => {
        const { from, end } = withPrefix(prefix);
        const isIn = compareKeys(other, from) >= 0 && (end === undefined || compareKeys(other, end) < 0);
        expect(isIn).toBe(other.startsWith(prefix));
      }),
      { numRuns: 2_000 },
    );
  });

  it("keyAfter returns the immediate successor of a key, and cursorBefore a well-formed lower string", async () => {
    await fc.assert(
      fc.property(key, key, (one, other) => {
        expect(compareKeys(cursorBefore(one), one)).toBeLessThan(0);
        expect(compareKeys(keyAfter(one), one)).toBeGreaterThan(0);
        expect(compareKeys(other, one) > 0 && compareKeys(other, keyAfter(one)) < 0).toBe(false);
        expect(cursorBefore(one).isWellFormed() && (withPrefix(one).end ?? "").isWellFormed()).toBe(true);
      }),
      { numRuns: 2_000 },
    );
  });
});
