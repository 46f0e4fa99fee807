import { describe, expect, it } from "vitest";
import { findRuleProblems } from "./rules.ts";

const rules = ["## Ballots", "### R1 Ballots", "## R2 Frames"].join("\n");

describe("the check of rule citations", () => {
  it("passes if every rule is both defined and cited", () => {
    const texts = new Map([["a.ts", "// Of this epoch (R1, R2)."]]);
    expect(findRuleProblems(texts, rules)).toEqual([]);
  });

  it("covers standby rules, and rejects citations with a letter suffix", () => {
    const part = ["R1", "a"].join("");
    expect(findRuleProblems(new Map([["a.ts", `// R1, R2, ${part} and G2.`]]), `${rules}\n### G1 Standbys`)).toEqual([
      `a.ts: cites ${part}, which is not defined in docs/internals/rules.md`,
      "a.ts: cites G2, which is not defined in docs/internals/rules.md",
      "docs/internals/rules.md: nothing cites G1",
    ]);
  });

  it("reports a cited rule that is undefined, and a defined rule that is never cited", () => {
    const texts = new Map([
      ["a.ts", "// As R1 and R17 say."],
      ["docs/internals/rules.md", "R2"],
    ]);
    expect(findRuleProblems(texts, rules)).toEqual([
      "a.ts: cites R17, which is not defined in docs/internals/rules.md",
      "docs/internals/rules.md: nothing cites R2",
    ]);
  });
});
