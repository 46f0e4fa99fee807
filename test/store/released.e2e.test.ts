import { join } from "node:path";
import { spawnProcess } from "@quorate/harness";
import { expect, it, onTestFinished } from "vitest";
import { chooseSeed } from "../../tools/seed.ts";
import { root } from "../../tools/workspace.ts";
import { mutantVariable } from "../mutants/rewriting.ts";
import { bitFlipStep, failedManifestStep } from "./steps.ts";

const firstSeed = chooseSeed(process.env["SEED"]);

/** Runs seeds until one fails in the expected way. They run in a process of their own, because LevelDB may abort. */
async function findFailure(failure: RegExp, flags: readonly string[], mutant: string): Promise<string> {
  const preload = ["--import", join(root, "test/mutants/preload.ts")];
  const seeds = ["--seed", String(firstSeed), "--seeds", "1000"];
  const args = ["--conditions=@quorate/source", ...preload, join(root, "test/store/main.ts"), ...seeds, ...flags];
  const child = spawnProcess(process.execPath, args, { env: { [mutantVariable]: mutant } });
  onTestFinished(async () => void (await child.stop()));
  return (await child.waitFor(failure, 400_000))[0];
}

it("the model test finds a store that opens after a compaction has copied a flipped bit", async () => {
  const wrongRead = new RegExp(`\\(${bitFlipStep.name}\\): (stale get|wrong page|wrong head|deleted key listed).*`);
  expect(await findFailure(wrongRead, ["--step", bitFlipStep.name], "digest-ignored-at-open")).toMatch(wrongRead);
});

it("the model test finds a store that cannot open after a failed write to the manifest", async () => {
  const unusable = /A file of the store is damaged|Assertion|overlapping ranges/;
  expect(await findFailure(unusable, ["--step", failedManifestStep.name], "failed-manifest-write-is-damage")).toMatch(
    unusable,
  );
});

it("the model test finds a stale get if an iterator holds a snapshot of LevelDB", async () => {
  expect(await findFailure(/: stale get.*/, [], "iterator-keeps-snapshot")).toContain("stale get");
}, 420_000);
