import type { Plan } from "./plan.ts";
import { type SeedResult, runSeed } from "./run-seed.ts";

/** The result of {@link shrink}: a reduced plan that violates the same invariant, and the number of runs it took. */
export interface ShrinkResult {
  readonly plan: Plan;
  readonly result: SeedResult;
  readonly runs: number;
}

/**
 * Reduces the plan of a failing run while it still violates the same invariant: fewer faults, membership changes,
 * clients, keys and operations, and a shorter fault phase. Stops after `runsMax` runs, or when no reduction reproduces
 * the violation.
 */
export async function shrink(
  failed: SeedResult,
  runsMax: number,
  run: (plan: Plan) => Promise<SeedResult> = (plan) => runSeed(plan.seed, { plan }),
): Promise<ShrinkResult> {
  const { violation } = failed;
  if (violation === undefined)
    throw new TypeError(`shrink requires a failed run, but seed ${failed.seed} has no violation`);
  const all = [...faultReductions(failed.plan, "faults"), ...faultReductions(failed.plan, "storm"), ...reductions];
  let result = failed;
  let runs = 0;
  for (let isSmaller = true; isSmaller;) {
    isSmaller = false;
    for (const reduce of all) {
      const plan = reduce(result.plan, result);
      if (JSON.stringify(plan) === JSON.stringify(result.plan)) continue;
      for (const variant of [plan.variant, 1, 2, 3]) {
        if (runs >= runsMax) return { plan: result.plan, result, runs };
        runs++;
        const tried = await run({ ...plan, variant });
        if (tried.violation?.invariant !== violation.invariant) continue;
        result = tried;
        isSmaller = true;
        break;
      }
    }
  }
  return { plan: result.plan, result, runs };
}

/** Returns the fields of `plan` that differ from `drawn`. Pass them to `planWith` to reproduce the plan. */
export function differenceOf(drawn: Plan, plan: Plan): Partial<Record<keyof Plan, unknown>> {
  const difference: Partial<Record<keyof Plan, unknown>> = {};
  for (const key of Object.keys(plan) as (keyof Plan)[]) {
    const [was, is] = [drawn[key], plan[key]];
    if (typeof is === "object" && typeof was === "object") {
      const parts = Object.entries(is).filter(([name, value]) => was[name as never] !== value);
      if (parts.length > 0) difference[key] = Object.fromEntries(parts);
    } else if (was !== is) {
      difference[key] = is;
    }
  }
  return difference;
}

type Reduction = (plan: Plan, result: SeedResult) => Plan;

const reductions: readonly Reduction[] = [
  (plan) => ({ ...plan, forwarding: false }),
  (plan) => ({ ...plan, lists: 0 }),
  (plan) => ({ ...plan, watches: 0 }),
  (plan) => ({ ...plan, upgrades: 0 }),
  (plan) => ({ ...plan, locks: 0 }),
  (plan) => ({ ...plan, secondCluster: false }),
  (plan) => ({ ...plan, drills: 0 }),
  (plan) => ({ ...plan, isolation: false }),
  (plan) => ({ ...plan, largeKeys: 0 }),
  (plan) => ({ ...plan, powerCuts: 0 }),
  (plan) => ({ ...plan, messageFaults: false }),
  (plan) => ({ ...plan, addressMistakes: false }),
  (plan) => ({ ...plan, contention: false }),
  (plan) => ({ ...plan, transfer: "none" }),
  (plan) => ({ ...plan, witnessChanges: 0 }),
  (plan) => ({ ...plan, administrators: 1 }),
  (plan) => ({ ...plan, aborts: 0 }),
  (plan) => ({ ...plan, changes: 0 }),
  (plan) => ({ ...plan, changes: Math.max(0, plan.changes - 1) }),
  (plan) => ({ ...plan, counters: 0 }),
  (plan) => ({ ...plan, keys: 1, counters: Math.min(1, plan.counters) }),
  (plan) => ({ ...plan, clients: 1 }),
  (plan) => ({ ...plan, clients: Math.max(1, plan.clients - 1) }),
  (plan) => ({ ...plan, operations: Math.floor(plan.operations / 2) }),
  (plan) => ({ ...plan, operations: Math.max(0, plan.operations - 5) }),
  (plan, { violation }) => ({ ...plan, calmAtMs: Math.min(plan.calmAtMs, violation?.atMs ?? plan.calmAtMs) }),
  (plan) => ({ ...plan, calmAtMs: Math.floor(plan.calmAtMs / 2) }),
];

/** Returns a reduction for each fault of a group. Healing is not a fault. */
function faultReductions(failed: Plan, group: "faults" | "storm"): readonly Reduction[] {
  const kinds = Object.keys(failed[group]).filter((kind) => kind !== "heal");
  return kinds.map((kind) => (plan) => ({ ...plan, [group]: { ...plan[group], [kind]: 0 } }));
}
