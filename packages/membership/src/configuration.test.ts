import { isQuorum } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import {
  type Configuration,
  type ConfigurationId,
  abortJoint,
  assertValidConfiguration,
  validateConfiguration,
  dataQuorum,
  enterJoint,
  initialConfiguration,
  leaveJoint,
  findMember,
  membersOf,
  validateMembers,
  registerQuorum,
  sameMembers,
  storesIn,
} from "./configuration.ts";
import { newestLevel } from "./level.ts";
import { member, members, createStableEntry } from "./coordinator/fake-cluster.test-support.ts";

const toConfigurationId = (name: string): ConfigurationId => name as ConfigurationId;
const base = createStableEntry("1 2 3").configuration;
const joint = enterJoint(base, members("3 4 5"), toConfigurationId("j"));
const storeIds = (names: string): readonly ReturnType<typeof member>["store"][] => storesIn(members(names));

describe("initial configuration", () => {
  it("has one member, epoch 1, no parent, and by default the newest format level", () => {
    const first = { kind: "stable", epoch: 1, id: "first", parent: undefined, members: [member("1")] };
    expect(initialConfiguration(member("1"), toConfigurationId("first"))).toEqual({
      ...first,
      level: newestLevel,
      since: 1,
      joined: [1],
    });
    expect(initialConfiguration(member("1"), toConfigurationId("first"), 1)).toEqual(first);
  });
});

describe("joint consensus transitions", () => {
  it("go from stable(O)@k through joint(O, N)@k+1 to stable(N)@k+2, each naming its parent", () => {
    expect(joint).toMatchObject({
      kind: "joint",
      epoch: 8,
      id: "j",
      parent: "c7",
      old: members("1 2 3"),
      new: members("3 4 5"),
    });
    expect(leaveJoint(joint, toConfigurationId("n"))).toMatchObject({
      kind: "stable",
      epoch: 9,
      parent: "j",
      members: members("3 4 5"),
    });
  });

  it("restore the old members at epoch k+2 on an abort", () => {
    expect(abortJoint(joint, toConfigurationId("a"))).toMatchObject({
      kind: "stable",
      epoch: 9,
      parent: "j",
      members: members("1 2 3"),
    });
  });

  it("throw when entering from a joint configuration or leaving from a stable one", () => {
    expect(() => enterJoint(joint, members("1"), toConfigurationId("x"))).toThrow(
      "must start from a stable configuration",
    );
    expect(() => leaveJoint(base, toConfigurationId("x"))).toThrow("must be a joint configuration");
    expect(() => abortJoint(base, toConfigurationId("x"))).toThrow("must be a joint configuration");
  });
});

describe("quorums (R10)", () => {
  it.each([
    ["1 2", true],
    ["1 4", false],
    ["3 4 5", false],
    ["1 2 3", true],
  ])("requires only an old majority for the configuration register while joint: %s is a quorum: %s", (names, wins) => {
    expect(isQuorum(registerQuorum(joint), storeIds(names))).toBe(wins);
  });

  it.each([
    ["1 2 3", false],
    ["3 4 5", false],
    ["1 3 4", true],
    ["1 2 4 5", true],
    ["1 2 4", false],
  ])("requires majorities of both sets for data while joint: %s is a quorum: %s", (names, wins) => {
    expect(isQuorum(dataQuorum(joint), storeIds(names))).toBe(wins);
  });

  it("requires a simple majority for both data and the configuration register while stable", () => {
    expect(dataQuorum(base)).toEqual(registerQuorum(base));
    expect(isQuorum(dataQuorum(base), storeIds("2 3"))).toBe(true);
    expect(isQuorum(dataQuorum(base), storeIds("3 4"))).toBe(false);
  });
});

describe("member lists", () => {
  it("include a member that is in both the old and the new set only once, with its new address", () => {
    const moved = enterJoint(base, members("3@http://elsewhere 4"), toConfigurationId("m"));
    expect(membersOf(moved)).toEqual([...members("1 2"), member("3@http://elsewhere"), member("4")]);
    expect(findMember(moved, member("3").store)?.address).toBe("http://elsewhere");
    expect(findMember(moved, member("9").store)).toBeUndefined();
  });

  it("are equal in any order, but differ if an address or a store differs", () => {
    expect(sameMembers(members("1 2"), members("2 1"))).toBe(true);
    expect(sameMembers(members("1 2"), members("1 2b"))).toBe(false);
    expect(sameMembers(members("1 2"), members("1 2@http://elsewhere"))).toBe(false);
    expect(sameMembers(members("1"), members("1 2"))).toBe(false);
  });

  it.each([
    [[], "a configuration must have at least one member"],
    [members("1 1b"), "two members have the same node: n1"],
    [[member("1"), { ...member("2"), store: member("1").store }], "two members have the same store: s1"],
    [[member("1"), { ...member("2"), address: "http://n1" }], "two members have the same address: http://n1"],
    [[{ ...member("1"), address: "" }], "a member must not have an empty address"],
    [members("1 2"), undefined],
  ])("are invalid if empty, or if a field is duplicated or empty (case %#)", (list, problem) => {
    expect(validateMembers(list)).toBe(problem);
  });
});

describe("configuration validation", () => {
  const broken: readonly (readonly [Partial<Configuration>, string])[] = [
    [{ epoch: 0 }, "epoch must be a positive integer, got 0"],
    [{ epoch: 1.5 }, "epoch must be a positive integer, got 1.5"],
    [{ epoch: 2 ** 53 }, "epoch must be a positive integer, got 9007199254740992"],
    [{ id: toConfigurationId("") }, "a configuration must have an id"],
    [{ epoch: 1 }, "the configuration of epoch 1 must have no parent, and every later one must have a parent"],
    [{ parent: undefined }, "the configuration of epoch 1 must have no parent, and every later one must have a parent"],
    [{ parent: toConfigurationId("c7") }, "a configuration must not be its own parent"],
    [{ members: [] }, "a configuration must have at least one member"],
  ];

  it.each(broken)("rejects a configuration with %j", (change, problem) => {
    const configuration = { ...base, ...change } as Configuration;
    expect(validateConfiguration(configuration)).toBe(problem);
    expect(() => assertValidConfiguration(configuration)).toThrow(problem);
  });

  it("validates both member sets of a joint configuration", () => {
    expect(assertValidConfiguration(joint)).toBe(joint);
    expect(validateConfiguration({ ...joint, old: [] })).toBe("a configuration must have at least one member");
    expect(validateConfiguration({ ...joint, new: [] })).toBe("a configuration must have at least one member");
  });
});
