import type { ProposerId } from "@quorate/synod";
import { expect, it } from "vitest";
import { enterJoint, leaveJoint } from "../index.ts";
import { toConfigurationId, parseMembers, createStableConfig, storeOf } from "../roles.test-support.ts";
import type { ChangeState } from "./change-state.ts";
import { advanceLeaving, beginLeaving } from "./leave-joint.ts";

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
