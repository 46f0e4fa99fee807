import { type SeedResult, type Summary, allSituations, planOfSeed } from "@quorate/simulator";
import { differenceOf, sumOf } from "@quorate/simulator/internal";

/**
 * A run of this many seeds must reach every situation that the simulator tracks for coverage. Otherwise the simulator
 * has lost coverage.
 */
const enoughSeeds = 5_000;
/** The maximum number of unreached situations to list for a smaller run, where some are expected. */
const missingShown = 10;

export function formatProgress(summary: Summary, total: number, seconds: number, ran: number): string {
  const { seeds, findings, completed } = summary;
  const pace = ran === 0 ? "" : `, ${(ran / seconds).toFixed(1)} seeds/s`;
  const counts = `${sumOf(summary.operations)} operations, ${completed} changes, ${sumOf(summary.faults)} faults`;
  return `${seeds} of ${total} seeds${pace}, ${counts}, ${findings.length} violations`;
}

/** Formats the summary of a run. */
export function formatReport(summary: Summary): string {
  const { seeds, operations, faults, completed, aborted, findings } = summary;
  const missing = unreachedSituations(summary);
  return [
    `seeds            ${seeds}, ${(summary.virtualMs / 3_600_000).toFixed(1)} hours of virtual time`,
    `operations       ${formatCounts(operations)}; at least ${summary.operationsMin} in a seed`,
    `reconfigurations ${completed} completed (${(completed / seeds).toFixed(2)} a seed), ${aborted} aborted`,
    `faults           ${formatCounts(faults)}`,
    `situations       ${allSituations.length - missing.length} of ${allSituations.length} reached`,
    ...(seeds < enoughSeeds ? missing.slice(0, missingShown) : missing).map((situation) => `  never: ${situation}`),
    ...(seeds < enoughSeeds && missing.length > missingShown ? [`  and ${missing.length - missingShown} more`] : []),
    `violations       ${findings.length}`,
  ].join("\n");
}

/** The violations sorted by seed, so that the order does not depend on thread timing. */
export function sortedFindings({ findings }: Summary): Summary["findings"] {
  return findings.toSorted((a, b) => a.seed - b.seed);
}

/** Explains why a run ended before its last seed; empty if it completed. */
export function formatStopReason(
  { findings }: Summary,
  { left, isInterrupted, resume }: { left: number; isInterrupted: boolean; resume: string | undefined },
): readonly string[] {
  if (left === 0) return [];
  const were = left === 1 ? "1 seed was not run" : `${left} seeds were not run`;
  if (!isInterrupted) return [`stopped after ${findings.length} violations; ${were}`];
  const how = resume === undefined ? "--resume FILE keeps what is done" : `call again with --resume ${resume}`;
  return [`interrupted; ${were}; ${how}`];
}

/** Formats a violation with the command that replays it. */
export function formatViolation({ seed, invariant, rule, detail }: Summary["findings"][number]): string {
  const replay = `npm run simulate -- --seed ${seed} --trace seed-${seed}.json`;
  return `VIOLATION in seed ${seed}: ${invariant} (${rule})\n  ${indentDetail(detail)}\n  replay: ${replay}`;
}

/** Indents the continuation lines of a violation's details. */
export function indentDetail(detail: string): string {
  return detail.replaceAll("\n", "\n  ");
}

/** Describes the minimized plan of a failing seed, with the command that replays it. */
export function formatMinimizedPlan({ plan, seed, violation }: SeedResult, runs: number): string {
  const difference = JSON.stringify(differenceOf(planOfSeed(seed), plan));
  const replay = `npm run simulate -- --seed ${seed} --plan '${difference}' --trace seed-${seed}-small.json`;
  return `seed ${seed} shrunken in ${runs} runs to a violation after ${violation?.atMs} ms\n  replay: ${replay}`;
}

/** The exit code of a multi-seed run, and its closing messages. */
export function determineExit(
  summary: Summary,
  isStopped: boolean,
): { readonly code: number; readonly lines: readonly string[] } {
  if (summary.findings.length > 0) return { code: 1, lines: [] };
  if (isStopped) return { code: 130, lines: [] };
  if (summary.seeds < enoughSeeds) return { code: 0, lines: [] };
  const lines = unreachedSituations(summary).map((situation) => `never reached: ${situation}`);
  return { code: lines.length === 0 ? 0 : 1, lines };
}

function unreachedSituations({ situations }: Summary): readonly string[] {
  return allSituations.filter((situation) => situations[situation] === undefined);
}

function formatCounts(counts: Readonly<Record<string, number>>): string {
  const parts = Object.entries(counts).toSorted((a, b) => b[1] - a[1]);
  return `${sumOf(counts)} (${parts.map(([name, count]) => `${count} ${name}`).join(", ")})`;
}
