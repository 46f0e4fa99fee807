import { isScanComplete, mayCopy } from "@quorate/membership/internal";
import { describe, expect, it } from "vitest";
import { directed } from "../system.ts";
import { explore } from "../explore.ts";
import { type CopyRules, type CopyScope, copySystem } from "./system.ts";

const bounds = { statesMax: 100_000, depthMax: 100 };
const level = 6;
const scansOldVoters: CopyRules = { mayCopy, isScanComplete: (joint, ids) => isScanComplete({ ...joint, level }, ids) };
const copiesAnythingWhile = (kind: string): CopyRules => ({
  isScanComplete,
  mayCopy: (configuration, ...rest) => configuration.kind === kind || mayCopy(configuration, ...rest),
});

const twoUnchosenValues = ["ade promise 1 on key 0", "a accepts 1", "bde promise 2 on key 0", "b accepts 2"];

describe.for<[string, CopyRules, CopyScope, string[]?]>([
  [
    "copies only chosen values",
    copiesAnythingWhile("joint"),
    { members: "abc", changes: ["cde"], keys: 1, proposals: 2 },
  ],
  [
    "does not repair older ballots",
    copiesAnythingWhile("stable"),
    { members: "abcde", changes: ["abcfg"], keys: 1, proposals: 2 },
    twoUnchosenValues,
  ],
  ["scans the staying voters", scansOldVoters, { members: "abc", changes: ["a"], keys: 2, proposals: 2 }],
  ["scans a returning voter", scansOldVoters, { members: "abw", changes: ["abw"], keys: 2, proposals: 2 }],
])("a cluster that %s (R43)", ([, weakened, scope, prefix = []]) => {
  it("never loses a value that a quorum holds", () => {
    expect(explore(directed(copySystem(scope), prefix), bounds)).toMatchObject({
      ended: "fixpoint",
      violation: undefined,
    });
  });

  it("loses one without that rule", () => {
    expect(explore(directed(copySystem(scope, weakened), prefix), bounds).violation?.reason).toMatch(/^a read /);
  });
});
