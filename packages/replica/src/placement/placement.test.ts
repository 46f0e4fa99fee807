import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import { increment, incrementCommand, incrementCommands } from "../test-support/increment.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { DominantOwner, rendezvousRank } from "./placement.ts";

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

const [a, b] = ["a", "b"].map((name) => ({ node: name, store: name, address: `http://${name}` })) as [Member, Member];

/** Returns the dominant owner `afterMs` after a burst of rounds. */
function ownerAfter(rounds: { a: number; b?: number; here?: number }, afterMs = 300): Member | undefined {
  let nowMs = 0;
  const owner = new DominantOwner({ now: () => nowMs });
  for (let round = 0; round < rounds.a; round++) owner.recordForwardedRound(a);
  for (let round = 0; round < (rounds.b ?? 0); round++) owner.recordForwardedRound(b);
  for (let round = 0; round < (rounds.here ?? 0); round++) owner.recordLocalRound();
  nowMs = afterMs;
  return owner.member;
}

describe("the member to which a node forwards most of its writes (dominantOwner)", () => {
  it("is the member that ran most rounds", () => {
    expect(ownerAfter({ a: 80, b: 10, here: 10 })).toBe(a);
    expect(ownerAfter({ a: 10, b: 80 })).toBe(b);
  });

  it("is undefined if the rounds are spread over several members", () => {
    expect(ownerAfter({ a: 50, b: 50 })).toBeUndefined();
    expect(ownerAfter({ a: 50, here: 50 })).toBeUndefined();
  });

  it("is undefined under a light load, and after the load has ended", () => {
    expect(ownerAfter({ a: 10 })).toBeUndefined();
    expect(ownerAfter({ a: 100 }, 1_000)).toBeUndefined();
  });

  it("is reported by the nodes that forward their writes of a hot key, and not by its owner", async () => {
    const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1, { commands: incrementCommands });
    onTestFinished(() => cluster.close());
    const endMs = cluster.now() + 1_000;
    const writers = cluster.nodes.map(async ({ replica }) => {
      while (cluster.now() < endMs) {
        await replica.change("k", increment, endMs + 5_000, incrementCommand);
        await cluster.pause(5);
      }
      return replica.internal.dominantOwner()?.node;
    });
    const named = await Promise.all(writers);
    const owner = cluster.nodes[named.indexOf(undefined)]?.node;
    expect(named.filter((node) => node !== undefined)).toEqual([owner, owner]);
  });
});
