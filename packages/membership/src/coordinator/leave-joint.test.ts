import type { ProposerId } from "@quorate/synod";
import { expect, it } from "vitest";
import { enterJoint, leaveJoint } from "../index.ts";
import { toConfigurationId, parseMembers, createStableConfig, storeOf } from "../roles.test-support.ts";
import { type ChangeState, progressOf } from "./change-state.ts";
import { FakeCluster, createStableEntry, limits, members } from "./fake-cluster.test-support.ts";
import { Scenario } from "./scenario.test-support.ts";
import { advanceLeaving, beginLeaving, handleLeavingEvent } from "./leave-joint.ts";

it("a change to two voters and a witness retires the old members only after a majority of the new members has adopted it", () => {
  const joint = enterJoint(createStableConfig("a b c"), parseMembers("a b w:witness"), toConfigurationId("c8"));
  const ballot = { epoch: 8, counter: 1, proposer: "p" as ProposerId };
  const leaving = beginLeaving(joint, { configuration: leaveJoint(joint, toConfigurationId("c9")), ballot }, "");
  const afterGracePeriod = { nowMs: 1_000, limits: { graceMs: 100 } } as ChangeState;
  const stageAfterAdoption = (adopted: readonly string[]) =>
    advanceLeaving(afterGracePeriod, { ...leaving, step: "adopt", sinceMs: 0, adopted: new Set(adopted.map(storeOf)) });
  expect(stageAfterAdoption(["a"])).toMatchObject({ step: "adopt" });
  expect(stageAfterAdoption(["a", "w"])).toMatchObject({ step: "retire" });
});

it("a change waits for a removed member that seemed silent, once it answers a heartbeat", () => {
  const joint = enterJoint(createStableConfig("a b c"), parseMembers("a b d"), toConfigurationId("c8"));
  const ballot = { epoch: 8, counter: 1, proposer: "p" as ProposerId };
  const leaving = beginLeaving(joint, { configuration: leaveJoint(joint, toConfigurationId("c9")), ballot }, "");
  const retiring = { ...leaving, step: "retire", sinceMs: 0, silent: new Set([storeOf("c")]) } as const;
  const state = { nowMs: 0, limits: { graceMs: 100 } } as ChangeState;
  const reached = handleLeavingEvent(state, retiring, { kind: "reached", store: storeOf("c") });
  expect(advanceLeaving(state, reached)).toBe(reached);
});

it("the progress of the last phase tells an abort from a commit", () => {
  const old = createStableConfig("a b c");
  const joint = enterJoint(old, parseMembers("a b d"), toConfigurationId("c8"));
  const ballot = { epoch: 8, counter: 1, proposer: "p" as ProposerId };
  const committed = leaveJoint(joint, toConfigurationId("c9"));
  const progressAt = (configuration: typeof committed) =>
    progressOf({ stage: beginLeaving(joint, { configuration, ballot }, "on request") } as ChangeState);
  expect(progressAt({ ...committed, members: old.members })).toMatchObject({ phase: "ADOPTING", isAborting: true });
  expect(progressAt(committed)).not.toHaveProperty("isAborting");
});

it("R11: members that have reached a later epoch count towards the majority", () => {
  const joint = enterJoint(createStableConfig("a b c"), parseMembers("a b d"), toConfigurationId("c8"));
  const ballot = { epoch: 8, counter: 1, proposer: "p" as ProposerId };
  const configuration = leaveJoint(joint, toConfigurationId("c9"));
  const state = { nowMs: 0, limits: { graceMs: 100 } } as ChangeState;
  const adopted = (name: string) =>
    ({ kind: "adopted", store: storeOf(name), epoch: configuration.epoch + 2 }) as const;
  const leaving = { ...beginLeaving(joint, { configuration, ballot }, ""), step: "adopt" } as const;
  const afterOne = handleLeavingEvent(state, leaving, adopted("a"));
  expect(advanceLeaving(state, afterOne)).toBe(afterOne);
  const afterTwo = handleLeavingEvent(state, afterOne, adopted("b"));
  expect(advanceLeaving(state, afterTwo)).toMatchObject({ kind: "leaving", sinceMs: 0 });
});

it.each([
  ["does not wait for a removed member that was silent during the copy", false, "done"],
  ["waits for a removed member that has only just become silent", true, undefined],
])("a change %s, and tells it", (_, isUpDuringCopy, result) => {
  const cluster = new FakeCluster(createStableEntry("1 2 3"), members("4"), ["key"], 3);
  const script = new Scenario(cluster, "", "").begin("1 2 4").run("reconfig-adopt-joint");
  [cluster.store("3").isUp, cluster.store("4").isUp] = [isUpDuringCopy, false];
  script.run().advanceTime(limits.graceMs);
  [cluster.store("3").isUp, cluster.store("4").isUp] = [false, true];
  script.advanceTime(2 * limits.retryMs);
  expect(script.result?.kind).toBe(result);
  expect(script.text()).toMatch(/adopt stable\(s1 s2 s4\).* at s3/);
});
