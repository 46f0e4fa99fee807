import * as fc from "fast-check";
import { compareKeys } from "@quorate/replica/internal";
import { expect, it } from "vitest";
import { computeDifferential, applyDifferential } from "./differential.ts";
import type { Entry } from "./format/block.ts";

const contents = fc.uniqueArray(
  fc.record({
    key: fc.constantFrom("a", "b", "ba", "c", "d", "e", "f", "g", "h", "\u{ffee}", "\u{1f600}"),
    payload: fc.constantFrom("", "x", "y").map((text) => Buffer.from(text)),
    version: fc.integer({ min: 1, max: 2 }),
    tag: fc.constantFrom(undefined, "t"),
  }),
  { selector: ({ key }) => key },
);

async function* paginate(entries: readonly Entry[], length: number): AsyncGenerator<readonly Entry[]> {
  const sorted = entries.toSorted((a, b) => compareKeys(a.key, b.key));
  for (let at = 0; at < sorted.length; at += length) yield sorted.slice(at, at + length);
  yield [];
}

async function collectEntries(pages: AsyncIterable<readonly Entry[]>): Promise<readonly Entry[]> {
  const found: Entry[] = [];
  for await (const page of pages) found.push(...page);
  return found;
}

it("a differential backup omits unchanged entries, and applying it to the full backup yields the current data", async () => {
  await fc.assert(
    fc.property(contents, contents, fc.integer({ min: 1, max: 5 }), async (before, now, length) => {
      const changes = await collectEntries(computeDifferential(paginate(before, length), paginate(now, 3)));
      expect(await collectEntries(applyDifferential(paginate(before, 2), paginate(changes, length)))).toEqual(
        await collectEntries(paginate(now, 9)),
      );
      const isSameEntry = (one: Entry, other: Entry) => JSON.stringify(one) === JSON.stringify(other);
      expect(changes.filter((change) => before.some((entry) => isSameEntry(entry, change)))).toEqual([]);
    }),
  );
});

it.each(["a", "z"])(
  "applying a differential backup yields bounded pages when many keys were added next to the only key %s",
  async (only) => {
    const createEntry = (key: string): Entry => ({ key, payload: Buffer.from("x"), version: 1 });
    const added = Array.from({ length: 100 }, (_, n) => createEntry(`k${n}`));
    const lengths: number[] = [];
    for await (const page of applyDifferential(paginate([createEntry(only)], 1), paginate(added, 10)))
      lengths.push(page.length);
    expect(lengths.reduce((sum, length) => sum + length, 0)).toBe(101);
    expect(Math.max(...lengths)).toBeLessThanOrEqual(11);
    expect(lengths.length).toBeLessThan(15);
  },
);
