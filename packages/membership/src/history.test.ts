import { describe, expect, it } from "vitest";
import { extendConfigurationHistory, isValidSuccessor, isAbort, entriesFrom } from "./history.ts";
import {
  type Configuration,
  type ConfigurationId,
  type ConfigurationEntry,
  abortJoint,
  enterJoint,
  leaveJoint,
  withLevel,
} from "./configuration.ts";
import { ballot, members, createStableEntry } from "./coordinator/fake-cluster.test-support.ts";

const toConfigurationId = (name: string): ConfigurationId => name as ConfigurationId;
const first = createStableEntry("1 2 3");
const joint: ConfigurationEntry = {
  configuration: enterJoint(first.configuration, members("2 3 4"), toConfigurationId("j8")),
  ballot: ballot(7, 5),
};
const committed: ConfigurationEntry = {
  configuration: leaveJoint(joint.configuration, toConfigurationId("s9")),
  ballot: ballot(8, 2),
};
const aborted: ConfigurationEntry = {
  configuration: abortJoint(joint.configuration, toConfigurationId("a9")),
  ballot: ballot(8, 2),
};
const history = [first, joint, committed];

describe("configuration history (R3)", () => {
  it("appends one entry or several entries in one call", () => {
    expect(extendConfigurationHistory([first], [joint])).toEqual({ kind: "extended", chain: [first, joint] });
    expect(extendConfigurationHistory([first], [joint, committed])).toEqual({ kind: "extended", chain: history });
    expect(extendConfigurationHistory([first], [first, joint, committed])).toEqual({
      kind: "extended",
      chain: history,
    });
  });

  it("is unchanged by entries that it already has, even if they carry a later ballot", () => {
    expect(extendConfigurationHistory(history, [first, joint])).toEqual({ kind: "unchanged" });
    expect(extendConfigurationHistory(history, [])).toEqual({ kind: "unchanged" });
    expect(extendConfigurationHistory(history, [{ ...joint, ballot: ballot(8, 1) }])).toEqual({ kind: "unchanged" });
  });

  it("ignores entries older than those it retains", () => {
    expect(extendConfigurationHistory([committed], [first, joint])).toEqual({ kind: "unchanged" });
  });

  it("reports a gap if an earlier entry is missing", () => {
    expect(extendConfigurationHistory([first], [committed])).toEqual({ kind: "gap" });
    expect(extendConfigurationHistory([], [first])).toEqual({ kind: "gap" });
  });

  it("reports a fork if one epoch has two different configurations", () => {
    expect(extendConfigurationHistory(history, [aborted])).toEqual({ kind: "forked", epoch: 9 });
    expect(
      extendConfigurationHistory(
        [first, joint],
        [{ ...joint, configuration: { ...joint.configuration, id: toConfigurationId("other") } }],
      ),
    ).toEqual({ kind: "forked", epoch: 8 });
  });

  it("rejects all entries, without reporting a fork, if one is not a valid successor", () => {
    const orphan = { ...committed, configuration: { ...committed.configuration, parent: toConfigurationId("other") } };
    expect(extendConfigurationHistory([first, joint], [orphan])).toEqual({ kind: "unfit", epoch: 9 });
    expect(extendConfigurationHistory([first], [joint, orphan])).toEqual({ kind: "unfit", epoch: 9 });
  });

  it("allows a successor with the same members only from format level 2, and never a lower level (R26)", () => {
    const again = { ...first.configuration, epoch: 8, id: toConfigurationId("s8"), parent: first.configuration.id };
    expect(isValidSuccessor(first.configuration, again)).toBe(false);
    const raised = withLevel(first.configuration, 2, toConfigurationId("s8"));
    expect(isValidSuccessor(first.configuration, raised)).toBe(true);
    expect(isValidSuccessor(raised, withLevel(raised, 2, toConfigurationId("s9")))).toBe(true);
    expect(isValidSuccessor(raised, withLevel(raised, 1, toConfigurationId("s9")))).toBe(false);
    const other = enterJoint(raised, members("1 2"), toConfigurationId("j9"));
    expect(isValidSuccessor(raised, other)).toBe(true);
    const { level: _, ...lower } = other;
    expect(isValidSuccessor(raised, lower)).toBe(false);
  });

  it("rejects a successor whose ballot is not higher than its parent's", () => {
    expect(extendConfigurationHistory([first], [{ ...joint, ballot: first.ballot }])).toEqual({
      kind: "unfit",
      epoch: 8,
    });
  });

  it("returns entries starting at the requester's epoch, up to the limit", () => {
    expect(entriesFrom(history, 8, 10)).toEqual([joint, committed]);
    expect(entriesFrom(history, 7, 2)).toEqual([first, joint]);
    expect(entriesFrom(history, 0, 10)).toEqual(history);
    expect(entriesFrom(history, 10, 10)).toEqual([]);
  });
});

describe("successor validation", () => {
  const from = first.configuration;
  const to = joint.configuration;
  const end = committed.configuration;
  const cases: readonly (readonly [string, Configuration, Configuration, boolean])[] = [
    ["accepts a joint configuration after a stable one", from, to, true],
    ["accepts the commit of a joint configuration", to, end, true],
    ["accepts the abort of a joint configuration", to, aborted.configuration, true],
    [
      "rejects a stable configuration with other members directly after a stable one",
      from,
      { ...end, epoch: 8, parent: from.id },
      false,
    ],
    [
      "rejects a joint configuration after a joint one",
      to,
      { ...to, epoch: 9, parent: to.id, id: toConfigurationId("x") },
      false,
    ],
    ["rejects a configuration that skips an epoch", from, end, false],
    ["rejects a configuration that names a different parent", from, { ...to, parent: toConfigurationId("x") }, false],
    [
      "rejects a joint configuration whose old members differ from its parent's",
      from,
      { ...enterJoint(createStableEntry("1 2").configuration, members("4"), toConfigurationId("x")) },
      false,
    ],
    [
      "rejects a stable configuration that has neither the old nor the new members",
      to,
      { ...end, members: members("2 3") } as Configuration,
      false,
    ],
    [
      "rejects a commit that changes a member's address",
      to,
      { ...end, members: members("2 3 4@http://elsewhere") } as Configuration,
      false,
    ],
    ["rejects a configuration with an empty id", to, { ...end, id: toConfigurationId("") }, false],
  ];

  it.each(cases)("%s", (_, parent, child, legal) => {
    expect(isValidSuccessor(parent, child)).toBe(legal);
  });

  it("classifies a successor as an abort only if it restores the old members", () => {
    expect(isAbort(to, aborted.configuration)).toBe(true);
    expect(isAbort(to, end)).toBe(false);
    const moving = enterJoint(from, members("1 2 3@http://elsewhere"), toConfigurationId("m"));
    expect(isAbort(moving, abortJoint(moving, toConfigurationId("x")))).toBe(true);
    expect(isAbort(moving, leaveJoint(moving, toConfigurationId("x")))).toBe(false);
  });
});
