import { describe, expect, it } from "vitest";
import {
  type Quorum,
  type StoreId,
  type Tally,
  isQuorum,
  majority,
  quorumOf,
  storesOf,
  tally,
  unanimityOf,
} from "./index.ts";

const stores = ["a", "b", "c", "d", "e"] as StoreId[];
const all = 2 ** stores.length - 1;

/** Converts a bit mask to a set of stores. */
function storesIn(mask: number): readonly StoreId[] {
  return stores.filter((_, index) => (mask & (1 << index)) !== 0);
}

const masks = Array.from({ length: all }, (_, index) => index + 1);
const groupings: readonly (readonly number[])[] = [
  ...masks.map((group) => [group]),
  ...masks.flatMap((old) => masks.map((next) => [old, next])),
];

function countBits(mask: number): number {
  let count = 0;
  for (let rest = mask; rest > 0; rest >>= 1) count += rest & 1;
  return count;
}

// The reference model, which is obviously correct: more than half of every group.
function hasMajorities(groups: readonly number[], yes: number): boolean {
  return groups.every((group) => 2 * countBits(group & yes) > countBits(group));
}

function quorumFromMasks(groups: readonly number[]): Quorum {
  return quorumOf(...groups.map(storesIn));
}

describe("the majority", () => {
  it.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [6, 4],
    [7, 4],
    [8, 5],
    [9, 5],
  ])("of %d stores is %d", (of, needed) => {
    expect(majority(of)).toBe(needed);
  });
});

describe("a quorum", () => {
  it("cannot be built from zero groups, an empty group, or a group with a duplicate store", () => {
    expect(() => quorumOf()).toThrow("at least one group");
    expect(() => quorumOf([])).toThrow("not be empty");
    expect(() => quorumOf(storesIn(3), [])).toThrow("not be empty");
    expect(() => quorumOf([...storesIn(1), ...storesIn(1)])).toThrow("a store twice");
  });

  it("lists every store of its groups once", () => {
    expect(storesOf(quorumOf(storesIn(0b00111), storesIn(0b11100)))).toEqual(stores);
  });

  it("matches the reference model for every set of up to five stores and every pair of sets", () => {
    for (const groups of groupings) {
      const system = quorumFromMasks(groups);
      for (let yes = 0; yes <= all; yes++) {
        if (isQuorum(system, storesIn(yes)) !== hasMajorities(groups, yes))
          expect.fail(`groups ${groups.join()} yes ${yes}`);
      }
    }
  });

  it("intersects every other quorum of the same system, in every group", () => {
    for (const groups of groupings) {
      const winning = masks.filter((yes) => isQuorum(quorumFromMasks(groups), storesIn(yes)));
      for (const one of winning) {
        for (const other of winning) {
          if (groups.some((group) => (one & other & group) === 0))
            expect.fail(`groups ${groups.join()}: ${one} and ${other}`);
        }
      }
    }
  });

  it("of a joint configuration intersects every quorum of the old and of the new member set", () => {
    for (const [old, next] of groupings) {
      if (old === undefined || next === undefined) continue;
      const joint = masks.filter((yes) => isQuorum(quorumFromMasks([old, next]), storesIn(yes)));
      for (const side of [old, next]) {
        const alone = masks.filter((yes) => isQuorum(quorumFromMasks([side]), storesIn(yes)));
        if (joint.some((one) => alone.some((other) => (one & other & side) === 0))) expect.fail(`joint ${old} ${next}`);
      }
    }
  });

  it("does not depend on the order of its groups, and joining a set with itself changes nothing", () => {
    for (const [old, next] of groupings) {
      if (old === undefined || next === undefined) continue;
      for (let yes = 0; yes <= all; yes++) {
        const wins = isQuorum(quorumFromMasks([old, next]), storesIn(yes));
        if (wins !== isQuorum(quorumFromMasks([next, old]), storesIn(yes))) expect.fail(`order of ${old} ${next}`);
        if (old === next && wins !== isQuorum(quorumFromMasks([old]), storesIn(yes)))
          expect.fail(`self-join of ${old}`);
      }
    }
  });
});

describe("a unanimous vote", () => {
  it("is won if all stores agree, and lost at the first rejection", () => {
    for (const mask of masks) {
      const system = unanimityOf(storesIn(mask));
      for (const [yes, no] of allVotes()) {
        const expected: Tally = (yes & mask) === mask ? "won" : (no & mask) === 0 ? "pending" : "lost";
        if (tally(system, storesIn(yes), storesIn(no)) !== expected) expect.fail(`stores ${mask} yes ${yes} no ${no}`);
      }
    }
  });
});

describe("the result of counting votes", () => {
  it("is won, lost or pending exactly as the outstanding votes allow", () => {
    let seen = 0;
    for (const groups of groupings) {
      const system = quorumFromMasks(groups);
      for (const [yes, no] of allVotes()) {
        const expected: Tally = hasMajorities(groups, yes)
          ? "won"
          : hasMajorities(groups, all & ~no)
            ? "pending"
            : "lost";
        if (tally(system, storesIn(yes), storesIn(no)) !== expected)
          expect.fail(`groups ${groups.join()} yes ${yes} no ${no}`);
        seen++;
      }
    }
    // 31 sets and 31 * 31 pairs, each with 3^5 votes.
    expect(seen).toBe(992 * 243);
  });

  it("never changes a won or lost result when more votes arrive", () => {
    const groups = [0b00111, 0b11110];
    const system = quorumFromMasks(groups);
    for (const [yes, no] of allVotes()) {
      const now = tally(system, storesIn(yes), storesIn(no));
      if (now === "pending") continue;
      for (const [more, less] of allVotes()) {
        if ((more & yes) !== yes || (less & no) !== no) continue;
        expect(tally(system, storesIn(more), storesIn(less))).toBe(now);
      }
    }
  });

  it("counts each store once, prefers a yes to a no, and ignores non-members", () => {
    const system = quorumOf(storesIn(0b00111));
    const [a, b, , d, e] = stores as [StoreId, StoreId, StoreId, StoreId, StoreId];
    expect(tally(system, [a, a, d, e], [])).toBe("pending");
    expect(tally(system, [a], [a, b])).toBe("pending");
    expect(tally(system, [], [d, e])).toBe("pending");
  });
});

/** Yields every combination in which five stores voted yes, voted no or did not vote. */
function* allVotes(): Generator<readonly [yes: number, no: number]> {
  for (let yes = 0; yes <= all; yes++) {
    for (let no = 0; no <= all; no++) {
      if ((yes & no) === 0) yield [yes, no];
    }
  }
}
