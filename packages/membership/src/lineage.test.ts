import { describe, expect, it } from "vitest";
import { isValidSuccessor, entriesFrom } from "./history.ts";
import {
  type Configuration,
  type ConfigurationId,
  type ConfigurationEntry,
  type Stable,
  validateConfiguration,
  enterJoint,
  joinEpochOf,
  leaveJoint,
  withLevel,
} from "./configuration.ts";
import { ballot, member, members, createStableEntry } from "./coordinator/fake-cluster.test-support.ts";
import { withSnapshot } from "./backup-snapshot.ts";

const toConfigurationId = (name: string): ConfigurationId => name as ConfigurationId;
const toHistoryEntry = (configuration: Configuration): ConfigurationEntry => ({
  configuration,
  ballot: ballot(configuration.epoch - 1, 1),
});

const old: Stable = { ...(createStableEntry("1 2 3").configuration as Stable), level: 3 };
const upgraded = withLevel(old, 4, toConfigurationId("c8"), 5);
const joint = enterJoint(upgraded, members("4 3 2"), toConfigurationId("c9"));
const committed = leaveJoint(joint, toConfigurationId("c10"));
const cut = withSnapshot(committed, [], toConfigurationId("c11"));
const history = [old, upgraded, joint, committed, cut];

describe("the epochs in which a configuration's members last changed (`since`) and each store joined (`joined`) (T1)", () => {
  it("are first set by the upgrade to format level 4, using the epoch in which the members recorded that level (T5)", () => {
    expect(upgraded).toMatchObject({ epoch: 8, since: 5, joined: [7, 7, 7] });
    expect(withLevel(old, 4, toConfigurationId("c8")).since).toBe(7);
  });

  it("track each store through a membership change and a snapshot epoch", () => {
    expect(history.map(({ since }) => since)).toEqual([undefined, 5, 9, 10, 10]);
    const joinEpochsOf = (name: string) => history.map((each) => joinEpochOf(each, member(name).store));
    expect(joinEpochsOf("1")).toEqual([undefined, 7, 7, undefined, undefined]);
    expect(joinEpochsOf("2")).toEqual([undefined, 7, 7, 7, 7]);
    expect(joinEpochsOf("4")).toEqual([undefined, undefined, 9, 9, 9]);
  });

  it.each<readonly [string, Configuration, Configuration]>([
    ["a since that is too early", committed, { ...cut, since: 5 }],
    ["a since that is too late", committed, { ...cut, since: 11 }],
    ["a joined epoch that is too early", committed, { ...cut, joined: [7, 7, 7] }],
    ["joined epochs equal to the upgrade's epoch", old, { ...upgraded, joined: [8, 8, 8] }],
  ])("make a successor configuration invalid if it has %s", (_, parent, child) => {
    expect(validateConfiguration(child)).toBeUndefined();
    expect(isValidSuccessor(parent, child)).toBe(false);
  });

  it.each<readonly [Configuration, string]>([
    [{ ...old, since: 7 }, "the fields since and joined require format level 4"],
    [{ ...old, level: 4 }, "since must be an epoch from 1 to 7, got undefined"],
    [{ ...cut, since: 12 }, "since must be an epoch from 1 to 11, got 12"],
    [{ ...cut, joined: [7, 7] }, "joined must hold an epoch from 1 to 11 for each member"],
    [{ ...cut, joined: [7, 7, 0] }, "joined must hold an epoch from 1 to 11 for each member"],
  ])("are rejected if missing, out of range, or present below format level 4 (case %#)", (configuration, problem) => {
    expect(validateConfiguration(configuration)).toBe(problem);
  });
});

describe("history entries sent to a lagging node (T3)", () => {
  const entries = history.map(toHistoryEntry);

  it("start right after its epoch if that entry is still retained", () => {
    expect(entriesFrom(entries, 6, 2)).toEqual(entries.slice(0, 2));
  });

  it("consist of only the latest entry if the next one was truncated, even if the history starts below level 4", () => {
    expect(entriesFrom(entries, 5, 2)).toEqual(entries.slice(-1));
  });
});
