import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { rendezvousRank } from "./rendezvous.ts";

describe("rendezvous hashing", () => {
  it("gives each store a distinct rank for a key, and distributes first ranks evenly", () => {
    const stores = ["s1", "s2", "s3", "s4"] as StoreId[];
    const firsts = stores.map(() => 0);
    for (let index = 0; index < 4_000; index++) {
      const ofKey = stores.map((store) => rendezvousRank(stores, store, `orders/${index}`));
      expect(ofKey.toSorted((one, other) => one - other)).toEqual([0, 1, 2, 3]);
      const first = ofKey.indexOf(0);
      firsts[first] = (firsts[first] ?? 0) + 1;
    }
    expect(Math.min(...firsts)).toBeGreaterThan(600);
  });
});
