import { describe, expect, it } from "vitest";
import { ruleProblems } from "./rules.ts";

const rules = ["## Ballots", "### R1 Ballots", "## R2 Frames"].join("\n");

describe("the rules", () => {
  it("pass if each is defined and cited", () => {
    const texts = new Map([["a.ts", "// Of this epoch (R1, R2)."]]);
    expect(ruleProblems(texts, rules)).toEqual([]);
  });

  it("include those of standbys, and have no lettered parts", () => {
    const part = ["R1", "a"].join("");
    expect(ruleProblems(new Map([["a.ts", `// R1, R2, ${part} and G2.`]]), `${rules}\n### G1 Standbys`)).toEqual([
      `a.ts: cites ${part}, which is not defined in docs/internals/rules.md`,
      "a.ts: cites G2, which is not defined in docs/internals/rules.md",
      "docs/internals/rules.md: nothing cites G1",
    ]);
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
