import type { Member, ProposedChange } from "@quorate/membership";
import { expect, it } from "vitest";
import { judgeChange } from "./change-rule.ts";

const member = (name: string, fields: Partial<Member> = {}) =>
  ({ node: name, store: name, address: name, ...fields }) as Member;

it("a suspended voter is restored over broken links only together with its new address", () => {
  const others = [member("a"), member("w", { role: "witness" })];
  const objectionTo = (restored: Member) => {
    const old = [...others, member("b", { role: "suspended" })];
    const change: ProposedChange = { step: "start", isDryRun: false, old, new: [...others, restored] };
    return judgeChange(change, { reports: [], responded: [member("a").store] }).objection;
  };
  expect(objectionTo(member("b", { address: "moved" }))).toBeUndefined();
  expect(objectionTo(member("b"))).toContain("no quorum");
  expect(objectionTo(member("c"))).toContain("no quorum");
});
