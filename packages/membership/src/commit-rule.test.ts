import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { membersBlockingCommit } from "./commit-rule.ts";
import { member, members } from "./coordinator/fake-cluster.test-support.ts";

/**
 * Returns the stores that block the commit if only `responding` have responded. By default, the others have timed out.
 */
function findBlockingStores(old: string, target: string, responding: string, hasTimedOut = true): string {
  const responded = new Set<StoreId>(members(responding).map(({ store }) => store));
  const sets = { old: members(old), new: members(target) };
  return membersBlockingCommit(sets, { responded, hasTimedOut })
    .map(({ store }) => store)
    .join(" ");
}

describe("a membership change that may commit (R31)", () => {
  it.each([
    ["a member is added", "1 2 3", "1 2 3 4", "1 2 3 4"],
    ["a single-member cluster grows", "1", "1 2", "1 2"],
    ["a member is added while another one is down", "1 2 3", "1 2 3 4", "1 2 4"],
    ["a dead member is replaced", "1 2 3", "1 2 4", "1 2 4"],
    ["a dead member is removed", "1 2 3", "1 2", "1 2"],
    ["one of two dead members is removed", "1 2 3 4 5", "1 2 3 4", "1 2 3"],
    ["a healthy member is removed and all others are healthy", "1 2 3", "1 2", "1 2"],
    ["a healthy member is replaced while another member is down", "1 2 3", "1 3 4", "1 2 4"],
    [
      "a healthy member is removed and a dead one stays, but one more failure can be tolerated",
      "1 2 3 4 5 6",
      "1 2 3 4 5",
      "1 2 3 4 6",
    ],
  ])("commits when %s", (_, old, target, responding) => {
    expect(findBlockingStores(old, target, responding)).toBe("");
  });
});

describe("a membership change that must wait for members (R31)", () => {
  it.each([
    ["a joining member does not respond", "1 2 3", "1 2 3 4", "1 2 3", "s4"],
    ["one of two joining members does not respond", "1 2 3", "1 2 3 4 5", "1 2 3 4", "s5"],
    ["a healthy member is removed while a remaining member is down", "1 2 3 4", "1 2 4", "1 2 3", "s4"],
    ["the new set has no responsive majority", "1 2 3", "1 2", "1 3", "s2"],
  ])("does not commit when %s", (_, old, target, responding, expected) => {
    expect(findBlockingStores(old, target, responding)).toBe(expected);
  });

  it("does not commit until it is known whether a leaving member is dead", () => {
    expect(findBlockingStores("1 2 3 4 5", "1 2 3 4", "1 2 3", false)).toBe(member("4").store);
  });
});
