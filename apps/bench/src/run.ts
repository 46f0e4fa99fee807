import type { Plan } from "./plan.ts";
import { applicationTargets } from "./report/application-targets.ts";
import { saveCell, loadSavedCells, writeResult } from "./report/files.ts";
import { findTools, readMachineFacts, type MachineFacts } from "./report/machine-facts.ts";
import { renderChart } from "./report/chart.ts";
import { indexByCell } from "./report/results.ts";
import type { CellResult, Sample } from "./samples/sample.ts";
import { scenarioTargets } from "./report/scenario-targets.ts";
import { evaluateTargets, type Target, throughputTargets } from "./report/targets.ts";
import {
  formatErrors,
  formatMetricsTable,
  formatSample,
  formatThroughputTable,
  formatVerdicts,
} from "./report/text.ts";
import { createTestbed } from "./workloads/testbed.ts";
import type { Cell, Context, Tools } from "./workloads/cell.ts";
import { stackOf } from "./stack.ts";

const targets: readonly Target[] = [...throughputTargets, ...scenarioTargets, ...applicationTargets];
/** A load average above this means that the machine is busy with other work. */
const BUSY = 0.7;
const RESUME_FILE = "full.jsonl";

/** The destinations of a run's results and progress messages. */
export interface RunOutput {
  readonly folder: string;
  readonly log: (line: string) => void;
}

/**
 * Measures the cells in sequence, and writes the results after each. A failed cell does not stop the run. Resolves with
 * the IDs of the failed cells.
 */
export async function runPlan(plan: Plan, output: RunOutput): Promise<readonly string[]> {
  const { log, folder } = output;
  const tools = findTools();
  logMissingTools(tools, log);
  const done = plan.mode === "full" ? loadFinishedCells(plan, output) : [];
  const facts = readMachineFacts(tools);
  if (facts.loadBefore > BUSY) {
    log(`this machine is busy (load average ${facts.loadBefore.toFixed(1)}): only the ratios are meaningful`);
  }
  const failedCells: string[] = [];
  let testbed = createTestbed(plan.keys, log);
  try {
    for (const cell of plan.cells.filter(({ id }) => !done.some(({ cell }) => cell === id))) {
      try {
        const result = await runCell(cell, { ...plan, tools, testbed, log });
        done.push(result);
        if (plan.mode === "full") saveCell(folder, RESUME_FILE, result);
      } catch (error) {
        log(`${cell.id} FAILED: ${stackOf(error)}`);
        failedCells.push(cell.id);
        // Start fresh clusters, so that the failure does not affect the next cell.
        await testbed.close();
        testbed = createTestbed(plan.keys, log);
      }
      writeResults(plan, folder, facts, { done, failedCells });
    }
  } finally {
    await testbed.close();
  }
  writeResults(plan, folder, facts, { done, failedCells });
  log(`\n${formatReport(plan, { done, failedCells })}`);
  log(`wrote the table, samples and chart to ${folder}/${plan.mode}.{txt,json,svg}`);
  return failedCells;
}

/** The cells that an earlier run finished. */
function loadFinishedCells({ cells }: Plan, { folder, log }: RunOutput): CellResult[] {
  const wanted = new Set(cells.map(({ id }) => id));
  const kept = loadSavedCells(folder, RESUME_FILE).filter(({ cell }) => wanted.has(cell));
  if (kept.length > 0)
    log(`skipping ${kept.length} cells recorded in ${folder}/${RESUME_FILE}; delete that file to measure them again`);
  return kept;
}

async function runCell(cell: Cell, context: Omit<Context, "record">): Promise<CellResult> {
  context.log(`${cell.id}: ${cell.title}`);
  const samples: Sample[] = [];
  const recordSample = (sample: Sample): void => {
    samples.push(sample);
    context.log(`  ${formatSample(cell.id, sample)}`);
  };
  await cell.run({ ...context, record: recordSample });
  return { cell: cell.id, samples };
}

/** The cells that have been measured so far, and those that failed. */
interface Progress {
  readonly done: readonly CellResult[];
  readonly failedCells: readonly string[];
}

function writeResults(plan: Plan, folder: string, facts: MachineFacts, { done, failedCells }: Progress): void {
  const { mode, repetitions, warmUpMs, measureMs } = plan;
  const results = indexByCell(done);
  const verdicts = evaluateTargets(targets, results).map(({ target, ...verdict }) => ({ ...target, ...verdict }));
  const all = { mode, repetitions, warmUpMs, measureMs, machine: facts, verdicts, cells: done };
  writeResult(folder, `${mode}.json`, `${JSON.stringify(all, null, 2)}\n`);
  writeResult(folder, `${mode}.svg`, renderChart(results));
  writeResult(folder, `${mode}.txt`, `${formatReport(plan, { done, failedCells })}\n`);
}

function formatReport({ repetitions, jitWarmUpMs }: Plan, { done, failedCells }: Progress): string {
  const results = indexByCell(done);
  const errors = [formatErrors(results), ...failedCells.map((id) => `${id}: the measurement ended with an error`)]
    .filter((line) => line !== "")
    .join("\n");
  const cold = jitWarmUpMs === 0 ? " and without JIT warm-up, which halves throughput" : "";
  const once =
    repetitions === 1 ? [`Measured once, in short windows${cold}: treat the results as rough estimates.`] : [];
  const parts = [
    ...once,
    formatThroughputTable(results),
    formatMetricsTable(results),
    errors === "" ? "No operation failed." : `Failed operations:\n${errors}`,
    formatVerdicts(evaluateTargets(targets, results)),
  ];
  return parts.filter((part) => part !== "").join("\n\n");
}

function logMissingTools({ etcd, h2load }: Tools, log: (line: string) => void): void {
  if (etcd === undefined) log("etcd is not installed (Debian package: etcd-server); its results are omitted");
  if (h2load === undefined) log("h2load is not installed (Debian package: nghttp2-client); its results are omitted");
}
