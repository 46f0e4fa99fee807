import { describe, expect, it } from "vitest";
import { findRuleProblems } from "./rules.ts";

const rules = [
  ["docs/internals/rules/a.md", "## Ballots\n### R1 Ballots"],
  ["docs/internals/rules/b.md", "## R2 Frames"],
] as const;

describe("the check of rule citations", () => {
  it("passes if every rule is both defined and cited", () => {
    const texts = new Map<string, string>([...rules, ["a.ts", "// Of this epoch (R1, R2)."]]);
    expect(findRuleProblems(texts)).toEqual([]);
  });

  it("covers standby rules, and rejects citations with a letter suffix", () => {
    const part = ["R1", "a"].join("");
    const texts = new Map<string, string>([
      ...rules,
      ["docs/internals/rules/c.md", "### G1 Standbys"],
      ["a.ts", `// R1, R2, ${part} and G2.`],
    ]);
    expect(findRuleProblems(texts)).toEqual([
      `a.ts: cites ${part}, which is not defined in docs/internals/rules`,
      "a.ts: cites G2, which is not defined in docs/internals/rules",
      "docs/internals/rules: nothing cites G1",
    ]);
  });

  it("reports a cited rule that is undefined, and a defined rule that is never cited", () => {
    const texts = new Map<string, string>([
      ...rules,
      ["a.ts", "// As R1 and R17 say."],
      ["docs/internals/rules.md", "R2"],
    ]);
    expect(findRuleProblems(texts)).toEqual([
      "a.ts: cites R17, which is not defined in docs/internals/rules",
      "docs/internals/rules: nothing cites R2",
    ]);
  });
});
