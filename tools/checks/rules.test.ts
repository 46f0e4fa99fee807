import { describe, expect, it } from "vitest";
import { ruleProblems } from "./rules.ts";

const rules = ["## Ballots", "### R1 Ballots", "## R2 Frames"].join("\n");

describe("the rules", () => {
  it("pass if each is defined and cited", () => {
    const texts = new Map([["a.ts", "// Of this epoch (R1, R2)."]]);
    expect(ruleProblems(texts, rules)).toEqual([]);
  });

  it("miss one that is cited, and have none that nobody cites", () => {
    const texts = new Map([
      ["a.ts", "// As R1 and R17 say."],
      ["docs/internals/rules.md", "R2"],
    ]);
    expect(ruleProblems(texts, rules)).toEqual([
      "a.ts: cites R17, which is not defined in docs/internals/rules.md",
      "docs/internals/rules.md: nothing cites R2",
    ]);
  });
});
