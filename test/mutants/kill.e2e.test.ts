import { describe, expect, it } from "vitest";
import { MutantRunner, searchSeed } from "./kill.ts";
import { bySimulator } from "./mutant.ts";
import { mutantNamed } from "./registry/index.ts";

/** A sample of mutants that are detected quickly, covering each kind of check. `npm run mutants` runs all of them. */
const quick = [
  "accept-below-the-promise",
  "lowest-promise-wins",
  "retry-without-test",
  "no-fence",
  "floor-not-raised",
  "response-before-sync",
  "created-without-floor",
  "configuration-compared-by-epoch",
].map(mutantNamed);

describe("mutation testing", () => {
  const runner = new MutantRunner(quick);

  it("throws if the test that should kill a mutant does not pass without it", async () => {
    const mutant = mutantNamed("birth-not-kept");
    const killer = {
      by: "scenario",
      file: "packages/replica/src/operations/operation.test.ts",
      test: "no such test",
    } as const;
    await expect(runner.kill({ ...mutant, killer })).rejects.toThrow("do not pass without it");
  });

  it.each(quick.map((mutant) => [mutant.name, mutant] as const))("kills the mutant %s", async (_, mutant) => {
    expect(await runner.kill(mutant)).toBeDefined();
  });

  it("reports a survivor if the pinned seed does not reach the bug", async () => {
    const stale = { ...mutantNamed("scan-bound-ignored"), killer: bySimulator(1) };
    expect(await new MutantRunner([stale]).kill(stale)).toBeUndefined();
  });

  it("searches for a killing seed from the first seed on", async () => {
    const mutant = { ...mutantNamed("accept-below-the-promise"), killer: bySimulator(500) };
    expect(await searchSeed(mutant, 10)).toMatchObject({ check: bySimulator(1) });
  });
});
