import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { UsageError } from "../../tools/arguments.ts";
import { readArguments } from "./arguments.ts";
import { MutantRunner } from "./kill.ts";
import { bySimulator } from "./mutant.ts";
import { mutantNamed } from "./registry/index.ts";
import { SeedCache } from "./seed-cache.ts";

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

const folder = mkdtempSync(join(tmpdir(), "quorate-seeds-"));
afterAll(() => rmSync(folder, { recursive: true }));
const cache = new SeedCache(folder);

describe("mutation testing", () => {
  const runner = new MutantRunner(cache);
  afterAll(() => runner[Symbol.asyncDispose]());

  it("does not load a mutant in the run that follows it", async () => {
    const killed = mutantNamed("proposers-not-compared");
    const unrelated = { ...mutantNamed("etcd-lost-race-ignored"), killer: killed.killer };
    expect(await runner.kill(killed)).toBeDefined();
    expect(await runner.kill(unrelated)).toBeUndefined();
    expect(await runner.kill(killed)).toBeDefined();
  });

  it("throws if the test that should kill a mutant does not exist", async () => {
    const mutant = mutantNamed("birth-not-kept");
    const killer = {
      by: "scenario",
      file: "packages/replica/src/operations/operation.test.ts",
      test: "no such test",
    } as const;
    await expect(runner.kill({ ...mutant, killer })).rejects.toThrow('no test ran that matches "no such test"');
  });

  it.each(quick.map((mutant) => [mutant.name, mutant] as const))("kills the mutant %s", async (_, mutant) => {
    expect(await runner.kill(mutant)).toBeDefined();
  });
});

it("--changed rejects a revision that Git does not know", () => {
  const read = () => readArguments(["--changed", "no-such-branch"], undefined);
  expect(read).toThrow(UsageError);
  expect(read).toThrow("no-such-branch");
});

describe("the search for a seed", () => {
  // Every run has a response, so every seed kills this mutant.
  const obvious = mutantNamed("response-before-sync");
  // The replica simulator does not load the code that this mutant rewrites.
  const unreachable = { ...mutantNamed("etcd-lost-race-ignored"), killer: bySimulator() };
  const runner = new MutantRunner(cache, 3);

  it("tries the cached seed first", async () => {
    cache.set(obvious.name, 3);
    expect(await runner.kill(obvious)).toMatchObject({ found: { seed: 3, seedsNeeded: 3 } });
  });

  it.each(["", "damaged", "4000"])("starts at the first seed and caches it, if the entry is %j", async (entry) => {
    writeFileSync(join(folder, obvious.name), entry);
    expect(await runner.kill(obvious)).toMatchObject({ found: { seed: 1, seedsNeeded: 1 } });
    expect(cache.get(obvious.name)).toBe(1);
  });

  it("reports a survivor if no seed reaches the bug, even if one is cached", async () => {
    cache.set(unreachable.name, 2);
    expect(await runner.kill(unreachable)).toBeUndefined();
  });
});
