import type { Plan } from "./plan.ts";
import { applicationTargets } from "./report/application-targets.ts";
import { keepCell, keptCells, writeResult } from "./report/files.ts";
import { findTools, machineFacts } from "./report/machine-facts.ts";
import { chartOf } from "./report/chart.ts";
import { resultsOf } from "./report/results.ts";
import type { CellResult } from "./samples/sample.ts";
import { scenarioTargets } from "./report/scenario-targets.ts";
import { judge, type Target, throughputTargets } from "./report/targets.ts";
import { errorText, otherText, sampleLine, throughputText, verdictText } from "./report/text.ts";
import { createTestbed } from "./workloads/testbed.ts";
import type { Cell, Context, Tools } from "./workloads/cell.ts";

const targets: readonly Target[] = [...throughputTargets, ...scenarioTargets, ...applicationTargets];
/** A load average above this means that the machine is busy with other work. */
const BUSY = 0.7;
const KEPT = "full.jsonl";

/** The destinations of a run's results and progress messages. */
export interface RunOutput {
  readonly folder: string;
  readonly say: (line: string) => void;
}

/**
 * Measures the cells in sequence, and writes the results after each. A failed cell does not stop the run. Resolves with
 * the IDs of the failed cells.
 */
export async function runPlan(plan: Plan, output: RunOutput): Promise<readonly string[]> {
  const { say, folder } = output;
  const tools = findTools();
  sayWhatIsMissing(tools, say);
  const done = plan.mode === "full" ? keptOf(plan, output) : [];
  const facts = machineFacts(tools);
  if (facts.loadBefore > BUSY) {
    say(`this machine is busy (load average ${facts.loadBefore.toFixed(1)}): only the ratios are meaningful`);
  }
  const broken: string[] = [];
  let testbed = createTestbed(plan.keys, say);
  try {
    for (const cell of plan.cells.filter(({ id }) => !done.some(({ cell }) => cell === id))) {
      try {
        const result = await runCell(cell, { ...plan, tools, testbed, say });
        done.push(result);
        if (plan.mode === "full") keepCell(folder, KEPT, result);
      } catch (error) {
        say(`${cell.id} FAILED: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
        broken.push(cell.id);
        // Start fresh clusters, so that the failure does not affect the next cell.
        await testbed.close();
        testbed = createTestbed(plan.keys, say);
      }
      write(plan, output, facts, done, broken);
    }
  } finally {
    await testbed.close();
  }
  write(plan, output, facts, done, broken);
  say(`\n${textOf(plan, done, broken)}`);
  say(`wrote the table, samples and chart to ${folder}/${plan.mode}.{txt,json,svg}`);
  return broken;
}

/** The cells that an earlier run finished. */
function keptOf({ cells }: Plan, { folder, say }: RunOutput): CellResult[] {
  const wanted = new Set(cells.map(({ id }) => id));
  const kept = keptCells(folder, KEPT).filter(({ cell }) => wanted.has(cell));
  if (kept.length > 0)
    say(`skipping ${kept.length} cells recorded in ${folder}/${KEPT}; delete that file to measure them again`);
  return kept;
}

async function runCell(cell: Cell, context: Omit<Context, "note">): Promise<CellResult> {
  context.say(`${cell.id}: ${cell.title}`);
  const note: Context["note"] = (sample) => context.say(`  ${sampleLine(cell.id, sample)}`);
  return { cell: cell.id, samples: await cell.run({ ...context, note }) };
}

function write(
  plan: Plan,
  { folder }: RunOutput,
  facts: object,
  done: readonly CellResult[],
  broken: readonly string[],
): void {
  const { mode, repetitions, warmUpMs, measureMs } = plan;
  const results = resultsOf(done);
  const verdicts = judge(targets, results).map(({ target, ...verdict }) => ({ ...target, ...verdict }));
  const all = { mode, repetitions, warmUpMs, measureMs, machine: facts, verdicts, cells: done };
  writeResult(folder, `${mode}.json`, `${JSON.stringify(all, null, 2)}\n`);
  writeResult(folder, `${mode}.svg`, chartOf(results));
  writeResult(folder, `${mode}.txt`, `${textOf(plan, done, broken)}\n`);
}

function textOf({ repetitions, jitWarmUpMs }: Plan, done: readonly CellResult[], broken: readonly string[]): string {
  const results = resultsOf(done);
  const errors = [errorText(results), ...broken.map((id) => `${id}: the measurement ended with an error`)]
    .filter((line) => line !== "")
    .join("\n");
  const cold = jitWarmUpMs === 0 ? " and without JIT warm-up, which halves throughput" : "";
  const once =
    repetitions === 1 ? [`Measured once, in short windows${cold}: treat the results as rough estimates.`] : [];
  const parts = [
    ...once,
    throughputText(results),
    otherText(results),
    errors === "" ? "No operation failed." : `Failed operations:\n${errors}`,
    verdictText(judge(targets, results)),
  ];
  return parts.filter((part) => part !== "").join("\n\n");
}

function sayWhatIsMissing({ etcd, h2load }: Tools, say: (line: string) => void): void {
  if (etcd === undefined) say("etcd is not installed (Debian package: etcd-server); its results are omitted");
  if (h2load === undefined) say("h2load is not installed (Debian package: nghttp2-client); its results are omitted");
}
