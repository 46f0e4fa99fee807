import { zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { type Configuration, abortJoint, enterJoint, leaveJoint, withLevel } from "./configuration.ts";
import { isValidSuccessor } from "./history.ts";
import { createStableConfig, parseMembers, storeOf, toConfigurationId as id } from "./roles.test-support.ts";
import { firstTrustedEpoch, isScanComplete, mayCopy, scanSources } from "./trusted-ballots.ts";

/** The members last changed in epoch 5, the level is raised in epoch 8, and the change begins in epoch 9. */
function jointOf(from: string, to: string, level = 7) {
  return enterJoint(withLevel(createStableConfig(from), level, id("c8")), parseMembers(to), id("c9"));
}

const stores = (names: string) => names.split(" ").map(storeOf);
const ballotOf = (epoch: number) => ({ ...zeroBallot, epoch });
const trustedIn = (configuration: Configuration) => firstTrustedEpoch([{ configuration, ballot: zeroBallot }]);
const joint = jointOf("a b c", "c d e");
const committed = leaveJoint(joint, id("c10"));

describe("trusted ballots (R43)", () => {
  it("begin with the last change before the upgrade, whether later changes commit or abort", () => {
    expect([joint, committed, abortJoint(joint, id("c10"))].map(trustedIn)).toEqual([5, 5, 5]);
    expect(isValidSuccessor(joint, { ...committed, trustedSince: 4 })).toBe(false);
  });

  it("begin with the last change below format level 7", () => {
    expect(trustedIn(leaveJoint(jointOf("a b c", "c d e", 6), id("c10")))).toBe(10);
  });

  it("are copied to new members only if a majority of the old voters holds them", () => {
    expect(["a", "a d", "a b"].map((names) => mayCopy(joint, ballotOf(5), stores(names)))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it("are repaired without proof only if they are newer than the last change", () => {
    expect([4, 5, 9, 10].map((epoch) => mayCopy(committed, ballotOf(epoch)))).toEqual([true, false, false, true]);
  });

  it.each([
    ["a b c d e", "a b c", "c d e", false],
    ["a b c d e", "a b c", "b c d", true],
    ["a b c", "c d e", "a b", true],
    ["a b c", "a d e", "a", false],
    ["a b:suspended w:witness", "a b w:witness", "a", false],
    ["a b:suspended w:witness", "b w:witness", "b", false],
  ])("need a scan of both majorities: %s to %s, scanning %s: %s", (from, to, scanned, isComplete) => {
    expect(isScanComplete(jointOf(from, to), stores(scanned))).toBe(isComplete);
  });

  it("are read from a returning voter only if every new quorum includes it", () => {
    const sourcesFor = (to: string) => scanSources(jointOf("a b:suspended w:witness", to));
    expect(["a b w:witness", "a b c"].map(sourcesFor)).toEqual([["a", "b"], ["a"]]);
  });
});
