import { type Summary, runSeed, runTwice, shrink } from "@quorate/simulator";
import { sameTrace } from "@quorate/simulator/internal";
import { FileError } from "../arguments.ts";
import type { SimulateArguments } from "./arguments.ts";
import {
  determineExit,
  formatStopReason,
  formatViolation,
  sortedFindings,
  formatProgress,
  formatReport,
  formatMinimizedPlan,
} from "./report.ts";
import {
  type Progress,
  type Range,
  countRemaining,
  loadProgress,
  noProgress,
  saveProgress,
  remainingSlices,
  addCompletedRange,
} from "./state.ts";
import { runInWorkers } from "./threads.ts";

const sliceSeeds = 25;
const progressMs = 5_000;
/** The run stops after this many violations. */
const findingsMax = 10;
const shrinkRunsMax = 400;

/** Runs a range of seeds on several threads and prints a summary. Resolves with the exit code. */
export async function runRange({ from, seeds, jobs, resume }: SimulateArguments): Promise<number> {
  const before = resume === undefined ? noProgress : loadProgress(resume);
  // Detect an unwritable file before the run, which can take hours.
  if (resume !== undefined) saveProgress(resume, before);
  const range: Range = [from, from + seeds];
  const slices = remainingSlices(range, before.done, sliceSeeds);
  const total = before.summary.seeds + countRemaining(range, before.done);
  const startedAtMs = performance.now();
  let progress: Progress = before;
  let saveFailure: FileError | undefined;
  const reportProgress = () => {
    const ran = progress.summary.seeds - before.summary.seeds;
    console.log(formatProgress(progress.summary, total, (performance.now() - startedAtMs) / 1000, ran));
    if (resume !== undefined) saveFailure = catchFileError(() => saveProgress(resume, progress));
    if (saveFailure !== undefined) console.error(`simulate: ${saveFailure.message}`);
  };
  const timer = setInterval(reportProgress, progressMs);
  let isStopped = false;
  process.once("SIGINT", () => (isStopped = true));
  const nextRange = (): Range | undefined =>
    isStopped || progress.summary.findings.length >= findingsMax ? undefined : slices.next().value;
  if (before.summary.findings.length >= findingsMax) {
    console.log(`no seed is run: ${resume} holds ${findingsMax} violations or more already; begin with another file`);
  }
  await runInWorkers<Summary>(new URL("worker.ts", import.meta.url), jobs, nextRange, (done, summary) => {
    progress = addCompletedRange(progress, done, summary);
  }).finally(() => clearInterval(timer));
  reportProgress();
  console.log(formatReport(progress.summary));
  const left = countRemaining(range, progress.done);
  for (const line of formatStopReason(progress.summary, { left, isInterrupted: isStopped, resume })) console.log(line);
  await showFindings(progress.summary);
  const { code, lines } = determineExit(progress.summary, isStopped);
  for (const line of lines) console.log(line);
  if (code === 0 && saveFailure !== undefined) throw saveFailure;
  return code;
}

async function showFindings(summary: Summary): Promise<void> {
  const findings = sortedFindings(summary);
  for (const finding of findings) console.log(formatViolation(finding));
  const [first] = findings;
  if (first === undefined) return;
  // Nondeterminism shows only in a second run, so each candidate plan must also run twice during shrinking.
  const run = first.invariant === sameTrace ? runTwice : runSeed;
  const failed = await run(first.seed);
  if (failed.violation === undefined) return;
  const { result, runs } = await shrink(failed, shrinkRunsMax, (plan) => run(plan.seed, { plan }));
  console.log(formatMinimizedPlan(result, runs));
}

function catchFileError(save: () => void): FileError | undefined {
  try {
    save();
    return undefined;
  } catch (error) {
    if (error instanceof FileError) return error;
    throw error;
  }
}
