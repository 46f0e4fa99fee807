import type { Ballot, ProposerId } from "@quorate/synod";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type MergeablePage, lowestEndOf, mergePages } from "./merge-pages.ts";

/** In the order of code points, which differs from that of UTF-16 for the last two. */
const keys = ["a", "a\u0000", "b", "c", "\uffff", "\u{10000}"];
const ballotOf = (counter: number): Ballot => ({ epoch: 1, counter, proposer: "p" as ProposerId });
const valueOf = (counter: number) => new Uint8Array(10 - counter);

/** A store has a counter for each key, or 0 if it lacks the key. Its page covers the first `count` keys, or all. */
const store = fc.record({
  counters: fc.array(fc.nat(3), { minLength: keys.length, maxLength: keys.length }),
  count: fc.integer({ min: 1, max: 2 * keys.length }),
  shows: fc.constantFrom("values", "sizes", "ballots"),
});

function pageOf({ counters, count, shows }: { counters: number[]; count: number; shows: string }): MergeablePage {
  const held = counters.slice(0, count).filter((counter) => counter > 0);
  return {
    keys: keys.slice(0, count).filter((_, at) => counters[at] !== 0),
    ballots: held.map(ballotOf),
    values: shows === "values" ? held.map(valueOf) : undefined,
    ...(shows === "sizes" && { sizes: held.map((counter) => valueOf(counter).length) }),
    end: keys[count - 1],
  };
}

it("a merge shows each key's highest ballot, its holders and its value, as far as all pages reach (R5, R6)", async () => {
  const property = fc.property(fc.array(store, { minLength: 1, maxLength: 4 }), (stores) => {
    const covered = Math.min(...stores.map(({ count }) => count));
    const expected = keys.slice(0, covered).flatMap((key, at) => {
      const versions = stores.map(({ counters, shows }, index) => ({ counter: counters[at] ?? 0, shows, index }));
      const highest = Math.max(...versions.map(({ counter }) => counter));
      const holders = versions.filter(({ counter }) => counter === highest);
      const sized = versions.filter(({ counter, shows }) => counter > 0 && shows !== "ballots");
      const largestBytes = sized.map(({ counter }) => valueOf(counter).length).toSorted((a, b) => b - a)[0];
      const value = holders.some(({ shows }) => shows === "values") ? valueOf(highest) : undefined;
      const merged = {
        key,
        ballot: ballotOf(highest),
        holders: holders.map(({ index }) => index),
        value,
        largestBytes,
      };
      return highest === 0 ? [] : [merged];
    });
    const pages = new Map(stores.map(pageOf).entries());
    expect([[...mergePages(pages)], lowestEndOf(pages)]).toEqual([expected, keys[covered - 1]]);
  });
  await fc.assert(property, { seed: Number(process.env["SEED"] ?? 1), numRuns: 500 });
});
