import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { beforeEach, describe, expect, it } from "vitest";
import { growthTo, memberOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Sharing } from "./sharing.ts";

// The store ids sort in the same order as the names.
const [a, b, c] = ["a", "b", "c"].map((name) => memberOf(name)) as [Member, Member, Member];
const { configuration } = growthTo([a, b, c]).last;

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
function after(count: number, every: number, self = b): Sharing {
  const peers = { distanceOf: (store: StoreId) => distances.get(store), isGone: (store: StoreId) => gone.has(store) };
  const sharing = new Sharing(self.store, peers, clock);
  for (let change = 1; change <= count; change++) sharing.note(change % every !== 0);
  return sharing;
}

const gathererOf = (sharing: Sharing, owner: Member): string | undefined =>
  sharing.gathererFor(owner, configuration)?.node;

describe("keys that several nodes write", () => {
  it("count as shared if half of the changes follow another node's, but not if a fifth do", () => {
    expect(after(300, 2).isShared).toBe(true);
    expect(after(300, 5).isShared).toBe(false);
    expect(after(10, 1).isShared).toBe(false);
  });

  it("move to the nearby responsive node with the lowest store id", () => {
    expect([gathererOf(after(300, 2), c), gathererOf(after(300, 2), a)]).toEqual(["a", undefined]);
    expect(gathererOf(after(300, 2, a), b)).toBe("a");
    distances.set(a.store, 8);
    expect([gathererOf(after(300, 2), c), gathererOf(after(300, 2), a)]).toEqual(["b", undefined]);
    distances.set(a.store, 1);
    gone.add(a.store);
    expect(gathererOf(after(300, 2), c)).toBe("b");
  });

  it("stay with their owner if they are rarely contended or the owner is distant", () => {
    expect(gathererOf(after(300, 5), c)).toBeUndefined();
    distances.set(c.store, 8);
    expect(gathererOf(after(300, 2), c)).toBeUndefined();
  });

  it("are not taken over by a node that rarely writes them", () => {
    expect([after(300, 2).mayGather(3), after(300, 1).mayGather(3), after(300, 5).mayGather(3)]).toEqual([
      true,
      false,
      false,
    ]);
    expect(gathererOf(after(300, 1, a), b)).toBeUndefined();
  });

  it("are not offered for one second to a node that declined three times in a row", async () => {
    const sharing = after(300, 2, c);
    const declined = (): void => sharing.answered(a.store, false);
    declined();
    declined();
    sharing.answered(a.store, true);
    declined();
    declined();
    expect(gathererOf(sharing, b)).toBe("a");
    declined();
    expect(gathererOf(sharing, b)).toBeUndefined();
    await clock.advance(1_000);
    expect(gathererOf(sharing, b)).toBe("a");
    declined();
    expect(gathererOf(sharing, b)).toBeUndefined();
  });

  it("need a longer streak of local operations before they are taken from a nearby owner", () => {
    expect(after(300, 5).streakMax(c.store)).toBe(3);
    expect(after(300, 1).streakMax(c.store)).toBe(12);
    distances.set(c.store, 8);
    expect(after(300, 1).streakMax(c.store)).toBe(3);
  });
});
