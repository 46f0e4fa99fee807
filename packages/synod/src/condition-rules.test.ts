import { describe, expect, it } from "vitest";
import {
  type Ballot,
  type ConditionalSlot,
  type ProposerId,
  type StoreId,
  allowsConditionalAccepts,
  checkConditions,
  conditionOf,
  quorumOf,
  zeroBallot,
} from "./index.ts";

// Tests the rules for a conditional accept: R50 and M16.

const value = Uint8Array.of(1);
const records = {
  no: undefined,
  "a committed": { id: "T", keys: ["x"], isCommitted: true },
  "an unmarked": { id: "T", keys: ["x"], isCommitted: false },
};

function ballot(counter: number): Ballot {
  return counter === 0 ? zeroBallot : { epoch: 1, counter, proposer: "p" as ProposerId };
}

/** A register that has accepted a ballot, and is asked to accept ballot 9, which is built on ballot 5. */
function slot(accepted: number, needsMark = false, record: keyof typeof records = "no"): ConditionalSlot {
  return {
    register: accepted === 0 ? undefined : { promised: ballot(accepted + 1), accepted: ballot(accepted), value },
    floor: zeroBallot,
    record: records[record],
    ballot: ballot(9),
    condition: { base: ballot(5), needsMark },
  };
}

describe("allowsConditionalAccepts", () => {
  it.each([
    [["ab"], true],
    [["abc"], true],
    [["a"], false],
    [["bc"], false],
    [["abcd"], false],
    [["abcde"], false],
    [["abc", "abd"], false],
  ])("for store a among the voters %j is %s", (groups, expected) => {
    const quorum = quorumOf(...groups.map((group) => group.split("") as StoreId[]));
    expect(allowsConditionalAccepts(quorum, "a" as StoreId)).toBe(expected);
  });
});

describe("conditionOf", () => {
  it.each([
    ["no", { base: ballot(5), needsMark: false }],
    ["a committed", { base: ballot(5), needsMark: true }],
    ["an unmarked", undefined],
  ] as const)("handles a local value with %s record", (record, expected) => {
    expect(conditionOf({ accepted: ballot(5), value, record: records[record] })).toEqual(expected);
  });
});

describe("checkConditions", () => {
  it.each([0, 3, 5])("admits a store that has accepted ballot %i, which the base includes", (accepted) => {
    expect(checkConditions([slot(accepted, false, "an unmarked")])).toBeUndefined();
  });

  it("refuses with the highest promise if any key has a value that the proposer missed", () => {
    expect(checkConditions([slot(5), slot(6)])).toEqual({ kind: "conflict", highest: ballot(7) });
  });

  it("ignores a key that a quorum has promised", () => {
    expect(checkConditions([{ ...slot(6), condition: undefined }, slot(5)])).toBeUndefined();
  });

  it("admits a duplicate", () => {
    expect(checkConditions([slot(9, true, "an unmarked")])).toBeUndefined();
  });

  it.each([
    [5, "a committed", true],
    [5, "no", true],
    [5, "an unmarked", false],
    [3, "no", false],
    [0, "no", false],
    [6, "a committed", false],
  ] as const)("takes ballot %i with %s record as the second mark: %s", (accepted, record, isAdmitted) => {
    expect(checkConditions([slot(accepted, true, record)]) === undefined).toBe(isAdmitted);
  });
});
