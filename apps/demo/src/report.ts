import { mkdir, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import type { Phase } from "./statistics.ts";
import type { Check } from "./checks.ts";
import type { RunResult } from "./scenario.ts";

export function formatCheck({ passed, claim, detail }: Check): string {
  return `${passed ? "PASS" : "FAIL"} ${claim} (${detail})`;
}

/** The summary that is printed after a phase. */
export function formatPhase(phase: Phase): string {
  const seconds = phaseDurationMs(phase) / 1_000;
  const rate = Math.round(phase.operations / Math.max(seconds, 0.001));
  const { notApplied, unknown, operations, longestPauseMs, longestPauseClient } = phase;
  const failures =
    notApplied + unknown === 0 ? "no failures" : `${notApplied} not applied, ${unknown} with unknown outcome`;
  const pause = `longest pause ${Math.round(longestPauseMs)} ms (${longestPauseClient})`;
  return `  ${operations} operations in ${seconds.toFixed(1)} s, ${rate} per second; ${pause}; ${failures}`;
}

/** Aggregates all phases. */
export function summarizePhases(phases: readonly Phase[]) {
  const [slowest] = phases.toSorted((one, other) => other.longestPauseMs - one.longestPauseMs);
  return {
    operations: phases.reduce((sum, { operations }) => sum + operations, 0),
    longestPauseMs: slowest?.longestPauseMs ?? 0,
    longestPauseClient: slowest?.longestPauseClient ?? "",
  };
}

/** Writes the full report as JSON, creating the directory if needed. */
export async function writeReport(file: string, result: RunResult, durationMs: number): Promise<void> {
  const { phases, checks, load } = result;
  const report = {
    passed: checks.every(({ passed }) => passed),
    durationMs: Math.round(durationMs),
    totals: summarizePhases(phases),
    phases: phases.map((phase) => ({ ...phase, lengthMs: Math.round(phaseDurationMs(phase)) })),
    checks,
    launches: Object.fromEntries(Object.entries(load.launchedByGeneral).map(([general, ids]) => [general, ids.length])),
    increments: load.sent.map(({ client, counter, acknowledged, unknown, refused }) => ({
      client,
      counter,
      acknowledged: acknowledged.length,
      unknown,
      refused,
    })),
    errors: load.errors,
  };
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${JSON.stringify(report, null, 2)}\n`);
}

function phaseDurationMs({ startedAtMs, endedAtMs }: Phase): number {
  return (endedAtMs ?? startedAtMs) - startedAtMs;
}
