import { type RunOptions, type SeedResult, runSeed } from "./run-seed.ts";
import { type Summary, emptySummary, mergeSummaries, summaryOf } from "./summary.ts";

/** One seed in this many is run twice, to check that runs are deterministic. */
const repeatEvery = 100;

/** The name of the determinism invariant, which {@link runTwice} checks. */
export const sameTrace = "the same seed gives the same trace";

/** Runs the seeds in [from, to) sequentially and returns their combined summary. */
export async function runMany(from: number, to: number, run: typeof runSeed = runSeed): Promise<Summary> {
  let summary = emptySummary;
  for (let seed = from; seed < to; seed++) {
    const result = seed % repeatEvery === 0 ? await runTwice(seed, {}, run) : await run(seed);
    summary = mergeSummaries(summary, summaryOf(result));
  }
  return summary;
}

/** Runs a seed and, if it passes, runs it again. Differing trace hashes are reported as a violation. */
export async function runTwice(
  seed: number,
  options: RunOptions = {},
  run: typeof runSeed = runSeed,
): Promise<SeedResult> {
  const result = await run(seed, options);
  if (result.violation !== undefined) return result;
  const again = await run(seed, { ...options, traceEvents: 0 });
  if (again.hash === result.hash) return result;
  const detail = `the trace hash was ${result.hash} in the first run and ${again.hash} in the second`;
  return { ...result, violation: { invariant: sameTrace, rule: "simulator", detail, atMs: result.virtualMs } };
}
