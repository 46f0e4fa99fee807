import { describe, expect, it } from "vitest";
import { isValidSuccessor, isAbort, isFailover } from "./history.ts";
import type { ChangeRequest, Target } from "./change.ts";
import { joiningMembersOf } from "./commit-rule.ts";
import {
  type Configuration,
  type NodeId,
  type Stable,
  abortJoint,
  validateConfiguration,
  dataQuorum,
  enterJoint,
  failOver,
  isReplaceable,
  leaveJoint,
  registerQuorum,
  votersOf,
} from "./configuration.ts";
import { isValidSnapshot, withSnapshot } from "./backup-snapshot.ts";
import { planChange } from "./plan.ts";
import { failuresTolerated, roleIn } from "./roles.ts";
import { toConfigurationId, parseMembers, createStableConfig, storeOf } from "./roles.test-support.ts";

const pair = createStableConfig("a b w:witness");
const degraded = failOver(pair, storeOf("a"), toConfigurationId("c8"));
const returning = enterJoint(degraded, pair.members, toConfigurationId("c9"));

describe("quorums in a cluster with witnesses or suspended voters", () => {
  it.each<[string, Configuration, string[][]]>([
    ["two voters", pair, [["a", "b"]]],
    ["a suspended voter", degraded, [["a"]]],
    ["a returning voter", returning, [["a"], ["a", "b"]]],
  ])("count voters for data and all members for the configuration: %s", (_, configuration, groups) => {
    expect(dataQuorum(configuration).groups).toEqual(groups);
    expect(registerQuorum(configuration).groups).toEqual([["a", "b", "w"]]);
  });

  it("reuse the member array without copying it if all members are voters", () => {
    const plain = createStableConfig("a b c");
    expect(votersOf(plain)).toBe(plain.members);
  });

  it("count only voters for a backup snapshot", () => {
    expect(() => withSnapshot(pair, [storeOf("a"), storeOf("w")], toConfigurationId("x"))).toThrow(
      "a majority of the voters",
    );
    const cut = withSnapshot(pair, [storeOf("a"), storeOf("b")], toConfigurationId("x"));
    expect(isValidSnapshot(cut, new Set([storeOf("a"), storeOf("w")]))).toBe(false);
    expect(withSnapshot(degraded, [storeOf("a")], toConfigurationId("x")).cut).toEqual(["a"]);
  });

  it.each<[string, string, number]>([
    ["a b c", "", 1],
    ["a b c d e", "e", 1],
    ["a b c", "b c", 0],
    ["a b", "", 0],
    ["a b w:witness", "", 1],
    ["a b w:witness", "w", 0],
    ["a b w:witness", "b", 0],
    ["a b:suspended w:witness", "", 0],
    ["a w:witness", "", 0],
  ])("of %s with %j down tolerate %i more failures", (members, down, tolerated) => {
    expect(failuresTolerated(createStableConfig(members), ({ node }) => !down.split(" ").includes(node))).toBe(
      tolerated,
    );
  });

  it("allow any store to be replaced except that of the sole voter", () => {
    const replaceableStores = (configuration: Configuration) =>
      ["a", "b", "w"].filter((store) => isReplaceable(configuration, storeOf(store)));
    expect([pair, degraded, returning, createStableConfig("a b")].map(replaceableStores)).toEqual([
      ["a", "b", "w"],
      ["b", "w"],
      ["b", "w"],
      ["w"],
    ]);
  });
});

describe("a failover to one of two voters", () => {
  it("suspends the other voter, and keeps the membership epochs `since` and `joined`", () => {
    expect(degraded).toMatchObject({ members: parseMembers("a b:suspended w:witness"), since: 5, joined: [1, 1, 1] });
    expect([isValidSuccessor(pair, degraded), isFailover(pair, degraded)]).toEqual([true, true]);
  });

  it("ends a backup snapshot", () => {
    const cut = withSnapshot(pair, [storeOf("a"), storeOf("b")], toConfigurationId("x"));
    expect(failOver(cut, storeOf("b"), toConfigurationId("y")).cut).toBeUndefined();
  });

  it.each([
    ["a b:suspended w:witness", "a:suspended b w:witness"],
    ["a b:suspended w:witness", "a b w:witness"],
    ["a b w", "a b:suspended w:witness"],
    ["a b w:witness", "a b:witness w:suspended"],
    ["a b w:witness", "a b:suspended x:witness"],
  ])("is the only role change allowed without a joint epoch, so %s cannot be followed by %s", (from, to) => {
    const child = { ...createStableConfig(to), epoch: 8, id: toConfigurationId("c8"), parent: toConfigurationId("c7") };
    expect(isValidSuccessor(createStableConfig(from), child)).toBe(false);
  });

  it("requires two voters, a witness, and a survivor that is a voter", () => {
    for (const from of [createStableConfig("a b"), createStableConfig("a b c"), degraded, returning]) {
      expect(() => failOver(from, storeOf("a"), toConfigurationId("x"))).toThrow("two voters and a witness");
    }
    expect(() => failOver(pair, storeOf("w"), toConfigurationId("x"))).toThrow("must be a voter");
  });
});

describe("restoring a suspended voter", () => {
  it("distinguishes an aborted restoration from a committed one", () => {
    expect(isAbort(returning, abortJoint(returning, toConfigurationId("x")))).toBe(true);
    expect(isAbort(returning, leaveJoint(returning, toConfigurationId("x")))).toBe(false);
  });

  it("treats the voter as a joining member, and as suspended until the commit", () => {
    expect(joiningMembersOf(returning)).toEqual(parseMembers("b"));
    expect(
      [returning, leaveJoint(returning, toConfigurationId("x"))].map((each) => roleIn(each, storeOf("b"))),
    ).toEqual(["suspended", "voter"]);
  });
});

describe("a configuration with roles", () => {
  it("is invalid below format level 4", () => {
    const { kind, epoch, parent, members } = pair;
    expect(validateConfiguration({ kind, epoch, id: pair.id, parent, level: 3, members })).toContain("format level 4");
  });

  it.each([
    ["a b:suspended w:witness", "a b:suspended x:witness", "must restore or remove the suspended voter b"],
    ["a b c", "a b c:witness", "c must get a new store"],
    ["a b w:witness", "a b w", "w must get a new store"],
    ["a b:suspended w:witness", "a b:witness", "b must get a new store"],
  ])("cannot change from %s to %s", (from, to, problem) => {
    expect(() => enterJoint(createStableConfig(from), parseMembers(to), toConfigurationId("x"))).toThrow(problem);
  });
});

describe("planChange with roles", () => {
  const plan = (current: Stable, target: readonly Target[], replace: readonly string[] = []) => {
    const request: ChangeRequest = { target, replace: replace as NodeId[], dryRun: false, expectedEpoch: undefined };
    return planChange(current, request);
  };

  it.each([
    ["a b c", "a b c w:witness", "at most two voters, got a, b, c and the witness w"],
    ["a b w:witness", "a b c w", "at most two voters"],
    ["a b w:witness", "a b w x:witness", "at most one witness, got w, x"],
    ["a w:witness", "w", "at least one voter"],
    ["a b c", "a b c:witness", "c needs a new store to change its role from voter to witness"],
    ["a b", "a b c:learner", "role must be voter, suspended or witness"],
  ])("rejects a change from %s to %s", (from, to, detail) => {
    expect(plan(createStableConfig(from), parseMembers(to))).toEqual({
      kind: "refused",
      refusal: { reason: "INVALID_ARGUMENT", detail: expect.stringContaining(detail) },
    });
  });

  it("rejects a witness below format level 4", () => {
    const { kind, epoch, parent, members } = createStableConfig("a b");
    expect(
      plan({ kind, epoch, id: toConfigurationId("c7"), parent, level: 3, members }, parseMembers("a b w:witness")),
    ).toMatchObject({
      refusal: { reason: "MEMBER_OUTDATED", detail: expect.stringContaining("raised its level") },
    });
  });

  it("keeps a member's role if the request does not specify one", () => {
    expect(plan(pair, parseMembers("a b w")).kind).toBe("unchanged");
    expect(plan(pair, parseMembers("a b w"), ["w"])).toMatchObject({
      entries: [{}, {}, { target: { role: "witness" } }],
    });
  });

  it("restores a suspended voter that stays in the list", () => {
    const entries = pair.members.map((member) => ({ kind: "keep", member }));
    expect(plan(degraded, degraded.members)).toEqual({ kind: "change", entries });
  });
});
