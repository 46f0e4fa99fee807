import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { UsageError } from "../../tools/arguments.ts";
import { gateFiles } from "../../tools/suite/plan.ts";
import { findTestFiles } from "../../tools/suite/tiers.ts";
import { readArguments } from "./arguments.ts";
import { type Mutant, type TestKiller, applyMutant } from "./mutant.ts";
import { mutantNamed, mutants } from "./registry/index.ts";

const read = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");

const testKillers = mutants.map(({ killer }) => killer).filter((killer) => killer.by === "scenario");

/**
 * Searches the source, because listing tests would load every file. A generated name is not in the source in one piece,
 * so only its words are looked for. `npm run mutants` has the exact check.
 */
function isDeclared({ file, test }: TestKiller): boolean {
  const source = read(file);
  if (new RegExp(test).test(source)) return true;
  const generatesNames = /\.(each|for)\b|\b(it|describe)\(`/.test(source);
  return generatesNames && test.split(/[^a-z]+/i).every((word) => source.includes(word));
}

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

  it("refers only to test files and seeds that the gate runs", () => {
    const simulations = findTestFiles().filter((file) => file.startsWith("test/simulation/gate/"));
    expect(simulations).not.toEqual([]);
    const files = new Set([...simulations, ...testKillers.map(({ file }) => file)]);
    for (const file of gateFiles()) files.delete(file);
    expect([...files]).toEqual([]);
  });

  it("refers only to test names that occur in their files", () => {
    expect(testKillers.filter((killer) => !isDeclared(killer))).toEqual([]);
  });

  it("throws if the text to rewrite is missing or occurs twice", () => {
    const [first] = mutants as readonly [Mutant];
    const [{ file, from }] = first.rewrites as readonly [Mutant["rewrites"][number]];
    const one = { ...first, rewrites: [{ file, from, to: "" }] };
    expect(() => applyMutant(one, file, "something else")).toThrow("0 times");
    expect(() => applyMutant(one, file, from + from)).toThrow("2 times");
  });
});

describe("the arguments of npm run mutants", () => {
  it("select a sample that depends only on SEED", () => {
    const [first, again, other] = ["1", "1", "2"].map((seed) => readArguments(["--sample", "40"], seed).chosen);
    expect(new Set(first).size).toBe(40);
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });

  it.each(["--sample=0", "--sample=100000", "--search=all", "--only=unheard-of"])("reject %s", (flag) => {
    expect(() => readArguments([flag], undefined)).toThrow(UsageError);
  });
});
