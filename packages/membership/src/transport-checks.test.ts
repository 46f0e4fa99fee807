import { describe, expect, it } from "vitest";
import { findPromotionObstacle } from "./autopilot/placement.ts";
import { createAutopilotView } from "./autopilot/view.test-support.ts";
import type { ChangeRequest } from "./change.ts";
import { createChangeRequest, createStableEntry } from "./coordinator/fake-cluster.test-support.ts";
import { planChange } from "./plan.ts";

const secure = "1@https://n1 2@https://n2";

describe("a cluster with TLS", () => {
  const plan = (old: string, target: string, options: Partial<ChangeRequest> = {}) =>
    planChange(createStableEntry(old).configuration, createChangeRequest(target, options));

  it.each<[string, Partial<ChangeRequest>]>([
    [`${secure} 3`, {}],
    [`${secure} 3`, { dryRun: true }],
    ["3 4", {}],
    ["1@https://n1 2", { replace: ["n2"] as never }],
  ])("rejects a new node without TLS in %s, given %j", (target, options) => {
    expect(plan(secure, target, options)).toMatchObject({
      refusal: { reason: "UNSAFE_RECONFIG", detail: expect.stringContaining("unencrypted") },
    });
  });

  it.each<[string, string, string, Partial<ChangeRequest>]>([
    ["a new node with TLS", secure, `${secure} 3@https://n3`, {}],
    ["a forced change", secure, `${secure} 3`, { allowDegraded: true }],
    ["a member that turns TLS off", secure, "1@https://n1 2", {}],
    ["any node during a migration", "1@https://n1 2", "1@https://n1 2 3", {}],
  ])("accepts %s", (_, old, target, options) => {
    expect(plan(old, target, options).kind).toBe("change");
  });

  it("does not promote a standby without TLS", () => {
    const view = createAutopilotView(["https://n1", "https://n2"], ["http://s1", "https://s2"]);
    expect(view.candidates.map((candidate) => findPromotionObstacle(view, candidate, []))).toEqual([
      { kind: "never-promote", isUnencrypted: true },
      undefined,
    ]);
  });
});
