import { describe, expect, it } from "vitest";
import { type Plan, type SeedResult, planOfSeed, planWith, runSeed } from "./index.ts";
import { differenceOf, shrink } from "./shrink.ts";

/** A fake run that fails exactly if the plan has message loss and at least two operations. */
async function runFailingOnLoss(plan: Plan): Promise<SeedResult> {
  const isBroken = plan.faults.loss > 0 && plan.operations >= 2;
  const violation = isBroken ? { invariant: "it holds", rule: "R0", detail: "it does not", atMs: 700 } : undefined;
  return { ...(await base), plan, violation };
}
const base = runSeed(1, { plan: planWith(planOfSeed(1), { operations: 0, changes: 0 }) });

describe("shrink", () => {
  it("removes all faults and load that the violation does not depend on", async () => {
    const full = planWith(planOfSeed(1), { faults: { loss: 0.1, duplicate: 0.2 }, storm: { crash: 3 }, clients: 5 });
    const { plan, result } = await shrink(await runFailingOnLoss(full), 1_000, runFailingOnLoss);
    expect(plan.faults).toMatchObject({ loss: 0.1, duplicate: 0 });
    expect(plan.storm.crash).toBe(0);
    expect(plan).toMatchObject({ clients: 1, changes: 0, administrators: 1, keys: 1 });
    expect(plan.operations).toBeLessThan(7);
    expect(plan.calmAtMs).toBeLessThanOrEqual(700);
    expect(result.violation?.invariant).toBe("it holds");
  });

  it("stops after runsMax runs and returns a plan that still fails", async () => {
    let runs = 0;
    const { result } = await shrink(
      await runFailingOnLoss(planWith(planOfSeed(1), { faults: { loss: 0.1 } })),
      3,
      (plan) => {
        runs++;
        return runFailingOnLoss(plan);
      },
    );
    expect(runs).toBe(3);
    expect(result.violation).toBeDefined();
  });

  it("rejects a run that has no violation", async () => {
    await expect(shrink(await base, 10)).rejects.toThrow("has no violation");
  });
});

describe("differenceOf", () => {
  it("returns the overrides with which planWith turns the first plan into the second", () => {
    const drawn = planOfSeed(3);
    const plan = planWith(drawn, { clients: 1, faults: { loss: 0.123 } });
    expect(differenceOf(drawn, plan)).toEqual({ clients: 1, faults: { loss: 0.123 } });
    expect(planWith(drawn, differenceOf(drawn, plan))).toEqual(plan);
    expect(differenceOf(drawn, drawn)).toEqual({});
  });
});
