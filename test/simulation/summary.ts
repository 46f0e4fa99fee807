import type { Violation } from "@quorate/simulator/services";
import { runSeed } from "./run.ts";

/** The combined results of several seeds. Plain data. */
export interface Summary {
  readonly seeds: number;
  readonly counts: Readonly<Record<string, number>>;
  /** Ordered by seed. */
  readonly violations: readonly (Violation & { readonly seed: number })[];
}

export const emptySummary: Summary = { seeds: 0, counts: {}, violations: [] };

/** Runs the seeds from `from` up to, but not including, `to`. */
export async function runSeeds(from: number, to: number): Promise<Summary> {
  let summary = emptySummary;
  for (let seed = from; seed < to; seed++) {
    const { counts, violation } = await runSeed(seed);
    summary = mergeSummaries(summary, {
      seeds: 1,
      counts,
      violations: violation === undefined ? [] : [{ seed, ...violation }],
    });
  }
  return summary;
}

export function mergeSummaries(first: Summary, second: Summary): Summary {
  const counts = { ...first.counts };
  for (const [name, count] of Object.entries(second.counts)) counts[name] = (counts[name] ?? 0) + count;
  const violations = [...first.violations, ...second.violations].toSorted((a, b) => a.seed - b.seed);
  return { seeds: first.seeds + second.seeds, counts, violations };
}

/** Describes a violation, with the command that replays it. */
export function formatViolation({ seed, atMs, invariant, rule, detail }: Summary["violations"][number]): string {
  const replay = `replay: npm run simulate -- --clients --seed ${seed} --trace seed-${seed}.json`;
  return `VIOLATION in seed ${seed} after ${atMs} ms: ${invariant} (${rule})\n${detail}\n${replay}`.replaceAll(
    "\n",
    "\n  ",
  );
}
