import { describe, expect, it } from "vitest";
import { planOfSeed, planWith, runMany, runSeed, runTwice } from "./index.ts";
import { sameTrace } from "./run-many.ts";

const small = planWith(planOfSeed(1), { operations: 0, changes: 0 });
let runs = 0;
/** A nondeterministic runner, which returns a different trace hash each time. */
const runNondeterministically: typeof runSeed = async (seed) => {
  const hash = String(++runs).padStart(16, "0");
  return { ...(await runSeed(1, { plan: small })), seed, hash };
};

describe("determinism check", () => {
  it("reports a violation, from both runTwice and runMany, if the two runs have different trace hashes", async () => {
    const alone = await runTwice(200, {}, runNondeterministically);
    expect(alone.violation).toMatchObject({ invariant: sameTrace, rule: "simulator" });
    expect(alone.violation?.detail).toContain(`${alone.hash} in the first run`);
    const { seeds, findings } = await runMany(199, 202, runNondeterministically);
    expect(seeds).toBe(3);
    // Of these three seeds, runMany repeats only seed 200.
    expect(findings.map(({ seed, invariant }) => ({ seed, invariant }))).toEqual([{ seed: 200, invariant: sameTrace }]);
  });

  it("passes if both runs have the same hash, and returns the trace of the first", async () => {
    const result = await runTwice(1, { plan: small, traceEvents: 100 });
    expect(result.violation).toBeUndefined();
    expect(result.trace.length).toBeGreaterThan(0);
  });
});
