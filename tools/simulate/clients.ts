import { writeFileSync } from "node:fs";
import { renderTrace } from "@quorate/simulator";
import { generatePlan } from "../../test/simulation/plan.ts";
import { runTwice } from "../../test/simulation/run.ts";
import { type Summary, emptySummary, mergeSummaries, formatViolation } from "../../test/simulation/summary.ts";
import type { SimulateArguments } from "./arguments.ts";
import { writeOrThrow } from "./one.ts";
import { type Range, remainingSlices } from "./state.ts";
import { runInWorkers } from "./threads.ts";

const sliceSeeds = 10;
const violationsMax = 10;
const progressMs = 5_000;
const traceEventsMax = 1_000_000;

/** `npm run simulate -- --clients`. Resolves with the exit code. */
export function simulateClients(wanted: SimulateArguments): Promise<number> {
  return wanted.seed === undefined ? runRange(wanted) : runSingleSeed(wanted.seed, wanted.trace);
}

async function runSingleSeed(seed: number, file: string | undefined): Promise<number> {
  const write = (name: string, text: string): void => writeOrThrow(name, () => writeFileSync(name, text));
  // An unwritable file is reported before the run.
  if (file !== undefined) for (const name of [file, `${file}.txt`]) write(name, "");
  const { trace, ...result } = await runTwice(seed, file === undefined ? 0 : traceEventsMax);
  const plan = generatePlan(seed);
  console.log(`plan ${JSON.stringify(plan)}`);
  console.log(`trace ${result.hash}, ${result.virtualMs} ms of virtual time`);
  console.log(formatCounts(result.counts));
  if (result.violation !== undefined) console.log(formatViolation({ seed, ...result.violation }));
  if (file !== undefined) {
    write(file, `${JSON.stringify({ format: 1, plan, ...result, events: trace }, undefined, 1)}\n`);
    write(`${file}.txt`, renderTrace(trace));
    console.log(`trace written to ${file}, ${file}.txt`);
  }
  return result.violation === undefined ? 0 : 1;
}

async function runRange({ from, seeds, jobs }: SimulateArguments): Promise<number> {
  const slices = remainingSlices([from, from + seeds], [], sliceSeeds);
  const startedAtMs = performance.now();
  let summary = emptySummary;
  let isInterrupted = false;
  process.once("SIGINT", () => (isInterrupted = true));
  const reportProgress = (): void => {
    const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(1);
    console.log(`${summary.seeds} of ${seeds} seeds in ${seconds} s, ${summary.violations.length} violations`);
  };
  const timer = setInterval(reportProgress, progressMs);
  const nextRange = (): Range | undefined =>
    isInterrupted || summary.violations.length >= violationsMax ? undefined : slices.next().value;
  await runInWorkers<Summary>(new URL("clients-worker.ts", import.meta.url), jobs, nextRange, (_, part) => {
    summary = mergeSummaries(summary, part);
  }).finally(() => clearInterval(timer));
  reportProgress();
  console.log(formatCounts(summary.counts));
  for (const violation of summary.violations) console.log(formatViolation(violation));
  if (summary.violations.length > 0) return 1;
  return isInterrupted ? 130 : 0;
}

/** Formats one line per group of counts. The first word of a name is its group. */
function formatCounts(counts: Summary["counts"]): string {
  const groups = Map.groupBy(Object.keys(counts).toSorted(), (name) => name.split(" ")[0] ?? "");
  const lines = [...groups].map(([group, names]) => {
    return `${group}: ${names.map((name) => `${name.slice(group.length + 1)} ${counts[name]}`).join(", ")}`;
  });
  return lines.join("\n");
}
