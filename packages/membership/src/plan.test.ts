import { describe, expect, it } from "vitest";
import type { ChangeRequest, ProbeResponse, ChangeRejection } from "./change.ts";
import { type ConfigurationId, type NodeId, enterJoint } from "./configuration.ts";
import { type PlanEntry, validateProbeResponse, planChange } from "./plan.ts";
import { member, members, createChangeRequest, createStableEntry } from "./coordinator/fake-cluster.test-support.ts";

const current = createStableEntry("1 2 3").configuration;
const nodeId = (name: string): NodeId => name as NodeId;

describe("planChange", () => {
  const refused: readonly (readonly [ChangeRequest, ChangeRejection["reason"], string])[] = [
    [
      { ...createChangeRequest("1"), target: [] },
      "INVALID_ARGUMENT",
      "the member list must contain at least one member",
    ],
    [createChangeRequest("1 2 2b@http://other"), "INVALID_ARGUMENT", "the member list contains the node n2 twice"],
    [createChangeRequest("1 4@http://n1"), "INVALID_ARGUMENT", "the member list contains the address http://n1 twice"],
    [
      { ...createChangeRequest("1"), target: [{ node: nodeId(""), address: "x" }] },
      "INVALID_ARGUMENT",
      "an entry in the member list has an empty node",
    ],
    [
      createChangeRequest("1 2", { expectedEpoch: 6 }),
      "EPOCH_MISMATCH",
      "expected epoch 6, but the current epoch is 7",
    ],
  ];

  it.each(refused)("rejects %j with %s", (changeRequested, reason, detail) => {
    expect(planChange(current, changeRequested)).toEqual({ kind: "refused", refusal: { reason, detail } });
  });

  it("rejects a change while another is in progress, and names that change", () => {
    const joint = enterJoint(current, members("4 5"), "j" as ConfigurationId);
    expect(planChange(joint, createChangeRequest("1 2"))).toEqual({
      kind: "refused",
      refusal: {
        reason: "RECONFIG_IN_PROGRESS",
        detail: "a membership change to n4, n5 has been in progress since epoch 8",
      },
    });
  });

  it("reports no change if the request lists the current members in any order", () => {
    expect(planChange(current, createChangeRequest("3 1 2", { expectedEpoch: 7 }))).toMatchObject({
      kind: "unchanged",
      entries: [{ kind: "keep" }, { kind: "keep" }, { kind: "keep" }],
    });
  });

  it("probes a member that is to be replaced, even if its name and address stay the same", () => {
    const plan = planChange(current, createChangeRequest("1 2 3", { replace: [nodeId("n3")] }));
    const probe = { kind: "probe", target: { node: "n3", address: "http://n3" }, present: member("3"), replaced: true };
    expect(plan).toEqual({ kind: "change", entries: [createKeepEntry("1"), createKeepEntry("2"), probe] });
  });

  it("keeps unchanged members, and probes new members and those with a new address", () => {
    expect(planChange(current, createChangeRequest("1 2@http://elsewhere 4"))).toEqual({
      kind: "change",
      entries: [
        createKeepEntry("1"),
        { kind: "probe", target: { node: "n2", address: "http://elsewhere" }, present: member("2"), replaced: false },
        { kind: "probe", target: { node: "n4", address: "http://n4" }, present: undefined, replaced: false },
      ],
    });
  });

  it("plans a change if the request omits a member", () => {
    expect(planChange(current, createChangeRequest("1 2"))).toEqual({
      kind: "change",
      entries: [createKeepEntry("1"), createKeepEntry("2")],
    });
  });
});

describe("probe response validation (R10, R12)", () => {
  const newcomer: Probe = { kind: "probe", target: probeTarget("4"), present: undefined, replaced: false };
  const movedMember: Probe = {
    kind: "probe",
    target: probeTarget("3@http://x"),
    present: member("3"),
    replaced: false,
  };
  const replacement: Probe = { kind: "probe", target: probeTarget("3"), present: member("3"), replaced: true };
  const blank: ProbeResponse = {
    node: nodeId("n4"),
    store: member("4").store,
    stage: "blank",
    cluster: undefined,
    version: 1,
  };
  const ofMember3: ProbeResponse = {
    node: nodeId("n3"),
    store: member("3").store,
    stage: "member",
    cluster: "c1",
    version: 1,
  };

  it.each<[string, Probe, ProbeResponse, string]>([
    ["a new node with a blank store", newcomer, blank, "4"],
    ["a member with its own store at a new address", movedMember, ofMember3, "3@http://x"],
    [
      "a blank store that replaces a member's store",
      replacement,
      { ...blank, node: nodeId("n3"), store: member("3b").store },
      "3b",
    ],
  ])("accepts %s", (_, entry, answer, joins) => {
    expect(validateResponse(entry, answer)).toEqual({ kind: "member", member: member(joins) });
  });

  it.each<[string, Probe, ProbeResponse, ChangeRejection["reason"]]>([
    ["a node of another cluster", newcomer, { ...blank, cluster: "c2" }, "CLUSTER_ID_MISMATCH"],
    ["a node with another format version", newcomer, { ...blank, version: 2 }, "STORE_MISMATCH"],
    ["a node with an unexpected name", newcomer, { ...blank, node: nodeId("n9") }, "STORE_MISMATCH"],
    ["a store that is retired", newcomer, { ...blank, stage: "retired" }, "STORE_MISMATCH"],
    ["a blank store that already has a cluster id", newcomer, { ...blank, cluster: "c1" }, "STORE_MISMATCH"],
    ["an existing member under another name", newcomer, { ...ofMember3, node: nodeId("n4") }, "MEMBER_EXISTS"],
    ["an existing member at the new node's address", newcomer, ofMember3, "MEMBER_EXISTS"],
    ["the same store that is to be replaced", replacement, ofMember3, "MEMBER_EXISTS"],
    [
      "a member's wiped store if no replacement was requested",
      movedMember,
      { ...blank, node: nodeId("n3"), store: member("3b").store },
      "STORE_MISMATCH",
    ],
  ])("rejects %s", (_, entry, answer, reason) => {
    const verdict = validateResponse(entry, answer);
    expect(verdict).toMatchObject({ kind: "refused", refusal: { reason } });
    const detail = verdict.kind === "refused" ? verdict.refusal.detail : "";
    expect(detail).toContain(entry.target.node);
  });
});

type Probe = PlanEntry & { readonly kind: "probe" };

function validateResponse(entry: Probe, answer: ProbeResponse): ReturnType<typeof validateProbeResponse> {
  return validateProbeResponse(entry, answer, { current, cluster: "c1", version: 1 });
}

function createKeepEntry(name: string): PlanEntry {
  return { kind: "keep", member: member(name) };
}

function probeTarget(name: string): Probe["target"] {
  const { node, address } = member(name);
  return { node, address };
}
