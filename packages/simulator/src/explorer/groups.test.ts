import { describe, expect, it } from "vitest";
import { explore } from "./explore.ts";
import { groupSystem } from "./groups.ts";

const bounds = { statesMax: 100_000, depthMax: 1_000 };

describe("group commit (R23)", () => {
  it("keeps outcomes, revisions and versions consistent in every state of a small group", () => {
    const found = explore(groupSystem({ groups: { G: { "1": "ab", "2": "bc" } }, writes: [["b", "w"]] }), bounds);
    expect(found).toMatchObject({ ended: "fixpoint", violation: undefined });
  });

  it("finds a wrong outcome if a transaction can be withdrawn from its group after the commit was sent", () => {
    const system = groupSystem({ groups: { G: { "1": "ab" } }, writes: [], mayWithdrawLate: true });
    expect(explore(system, bounds).violation).toMatchObject({
      reason: "1 was reported as not applied but took effect",
      steps: ["G locks a", "G locks b", "G sends the commit of 1", "1 times out", "G commits"],
    });
  });
});
