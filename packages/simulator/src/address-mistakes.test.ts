import { expect, it } from "vitest";
import { swapAddresses } from "./address-swaps.ts";
import { bootstrapCluster } from "./bootstrap.ts";
import { type ActorOptions, createRun } from "./cluster.ts";
import { bootstrapWithMistakes } from "./mistyped-bootstrap.ts";
import { runPhase } from "./phase.ts";
import { planWith } from "./plan-with.ts";
import { streamOf } from "./random.ts";
import { planOfSeed } from "./run-seed.ts";

/** Runs a script without a workload for several seeds, and returns the kinds of fault that occurred. */
async function runSeeds(script: (run: ActorOptions) => Promise<void>): Promise<readonly string[]> {
  const faults: string[] = [];
  const first = Number(process.env["SEED"]);
  for (let seed = first; seed < first + 40; seed++) {
    const plan = planWith(planOfSeed(seed), { nodes: 2 + (seed % 4) });
    const run = createRun(plan, streamOf(seed), {});
    await runPhase(run, "test", 60_000 * plan.timeScale, () => script(run));
    expect(run.watch.violation, `seed ${seed}`).toBeUndefined();
    faults.push(...run.watch.faults.keys());
  }
  return faults;
}

it("one cluster forms from mistyped and corrected lists", async () => {
  expect(await runSeeds(bootstrapWithMistakes)).toEqual(expect.arrayContaining(["mistyped-list", "wiped"]));
});

it("swapped addresses converge", async () => {
  expect(await runSeeds((run) => bootstrapCluster(run).then(() => swapAddresses(run)))).toContain("address-swap");
});
