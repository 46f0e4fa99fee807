import { existsSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { type Mutant, applyMutant } from "./mutant.ts";
import { mutantNamed, mutants } from "./registry/index.ts";
import { renderRegistryCells } from "./table.ts";

const read = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");

describe("mutant registry", () => {
  it("has at least 40 mutants, each with a unique name", () => {
    const names = mutants.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    expect(names.length).toBeGreaterThanOrEqual(40);
    expect(() => mutantNamed("unheard-of")).toThrow('no mutant "unheard-of"');
  });

  it.each(mutants.map((mutant) => [mutant.name, mutant] as const))(
    "%s matches and changes the current source",
    (_, mutant) => {
      for (const { file } of mutant.rewrites) {
        const source = read(file);
        expect(applyMutant(mutant, file, source)).not.toBe(source);
      }
    },
  );

  it("refers only to test files that exist", () => {
    const files = mutants.flatMap(({ killer }) => (killer.by === "scenario" ? [killer.file] : []));
    expect([...new Set(files)].filter((file) => !existsSync(new URL(`../../${file}`, import.meta.url)))).toEqual([]);
  });

  it("throws if the text to rewrite is missing or occurs twice", () => {
    const [first] = mutants as readonly [Mutant];
    const [{ file, from }] = first.rewrites as readonly [Mutant["rewrites"][number]];
    const one = { ...first, rewrites: [{ file, from, to: "" }] };
    expect(() => applyMutant(one, file, "something else")).toThrow("0 times");
    expect(() => applyMutant(one, file, from + from)).toThrow("2 times");
  });

  it("matches the committed TABLE.md, which lists no surviving mutant", () => {
    const rows = read("test/mutants/TABLE.md")
      .split("\n")
      .filter((line) => line.startsWith("| ") && !line.startsWith("| mutant ") && !line.startsWith("| ---"));
    expect(rows.length, "npm run mutants writes the table").toBe(mutants.length);
    for (const [index, mutant] of mutants.entries()) expect(rows[index]).toContain(renderRegistryCells(mutant));
    expect(rows.filter((row) => row.includes("**survived**"))).toEqual([]);
  });
});
