import { describe, expect, it } from "vitest";
import { ruleProblems } from "./rules.ts";

const rules = [
  "## Ballots",
  "### R1 Ballots",
  "",
  "`not-a-mutant` is outside the table.",
  "## R2 Frames",
  "## Tests for each rule",
  "",
  "| R1 | `flat-ballots`, `one-more` |",
].join("\n");
const mutants = 'name: "flat-ballots", name: "one-more"';

describe("the rules", () => {
  it("are written down, cited, and watched by mutants that exist", () => {
    const texts = new Map([["a.ts", "// Of this epoch (R1, R2)."]]);
    expect(ruleProblems(texts, rules, mutants)).toEqual([]);
    expect(ruleProblems(texts, rules, 'name: "flat-ballots"')).toEqual([
      "docs/internals/rules.md: test/mutants/registry has no one-more",
    ]);
  });

  it("miss one that is cited, and have none that nobody cites", () => {
    const texts = new Map([
      ["a.ts", "// As R1 and R17 say."],
      ["docs/internals/rules.md", "R2"],
    ]);
    expect(ruleProblems(texts, rules, mutants)).toEqual([
      "a.ts: cites R17, which is not defined in docs/internals/rules.md",
      "docs/internals/rules.md: nothing cites R2",
    ]);
  });
});
