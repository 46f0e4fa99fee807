import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { beforeEach, describe, expect, it } from "vitest";
import { buildGrowthHistory, memberOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { SharedKeyDetector } from "./shared-key-detector.ts";

// The store ids sort in the same order as the names.
const [a, b, c] = ["a", "b", "c"].map((name) => memberOf(name)) as [Member, Member, Member];
const { configuration } = buildGrowthHistory([a, b, c]).last;

let clock: ReturnType<typeof createManualClock>;
let distances: Map<StoreId, number>;
let gone: Set<StoreId>;
beforeEach(() => {
  clock = createManualClock();
  distances = new Map([a, b, c].map(({ store }) => [store, 1]));
  gone = new Set();
});

/**
 * Returns a detector that has recorded `count` local changes, of which one in `every` followed a change by another
 * node.
 */
function createWarmDetector(count: number, every: number, self = b): SharedKeyDetector {
  const peers = {
    roundTripMsOf: (store: StoreId) => distances.get(store),
    isUnresponsive: (store: StoreId) => gone.has(store),
  };
  const sharing = new SharedKeyDetector(self.store, peers, clock);
  for (let change = 1; change <= count; change++) sharing.recordChange(change % every !== 0);
  return sharing;
}

const preferredProposerOf = (sharing: SharedKeyDetector, owner: Member): string | undefined =>
  sharing.preferredProposerFor(owner, configuration)?.node;

describe("keys that several nodes write", () => {
  it("count as shared if half of the writes follow a write by another node, but not if a fifth do", () => {
    expect(createWarmDetector(300, 2).isShared).toBe(true);
    expect(createWarmDetector(300, 5).isShared).toBe(false);
    expect(createWarmDetector(10, 1).isShared).toBe(false);
  });

  it("are assigned to the nearby responsive node with the lowest store id", () => {
    expect([
      preferredProposerOf(createWarmDetector(300, 2), c),
      preferredProposerOf(createWarmDetector(300, 2), a),
    ]).toEqual(["a", undefined]);
    expect(preferredProposerOf(createWarmDetector(300, 2, a), b)).toBe("a");
    distances.set(a.store, 8);
    expect([
      preferredProposerOf(createWarmDetector(300, 2), c),
      preferredProposerOf(createWarmDetector(300, 2), a),
    ]).toEqual(["b", undefined]);
    distances.set(a.store, 1);
    gone.add(a.store);
    expect(preferredProposerOf(createWarmDetector(300, 2), c)).toBe("b");
  });

  it("stay with their owner if they are rarely contended or the owner is distant", () => {
    expect(preferredProposerOf(createWarmDetector(300, 5), c)).toBeUndefined();
    distances.set(c.store, 8);
    expect(preferredProposerOf(createWarmDetector(300, 2), c)).toBeUndefined();
  });

  it("are not taken over by a node that rarely writes them", () => {
    expect([
      createWarmDetector(300, 2).mayOwnSharedKeys(3),
      createWarmDetector(300, 1).mayOwnSharedKeys(3),
      createWarmDetector(300, 5).mayOwnSharedKeys(3),
    ]).toEqual([true, false, false]);
    expect(preferredProposerOf(createWarmDetector(300, 1, a), b)).toBeUndefined();
  });

  it("are not forwarded for one second to a node that declined to take them over three times in a row", async () => {
    const sharing = createWarmDetector(300, 2, c);
    const decline = (): void => sharing.recordTakeoverResponse(a.store, false);
    decline();
    decline();
    sharing.recordTakeoverResponse(a.store, true);
    decline();
    decline();
    expect(preferredProposerOf(sharing, b)).toBe("a");
    decline();
    expect(preferredProposerOf(sharing, b)).toBeUndefined();
    await clock.advance(1_000);
    expect(preferredProposerOf(sharing, b)).toBe("a");
    decline();
    expect(preferredProposerOf(sharing, b)).toBeUndefined();
  });

  it("need more consecutive uncontended operations before they are taken over from a nearby node", () => {
    expect(createWarmDetector(300, 5).streakMax(c.store)).toBe(3);
    expect(createWarmDetector(300, 1).streakMax(c.store)).toBe(12);
    distances.set(c.store, 8);
    expect(createWarmDetector(300, 1).streakMax(c.store)).toBe(3);
  });
});
