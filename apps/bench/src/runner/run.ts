import { loadSavedCells, saveCell, writeResult } from "../report/files.ts";
import type { MachineFacts } from "../report/machine-facts.ts";
import { formatReport, formatSample } from "../report/tables.ts";
import type { Sample } from "../samples/sample.ts";
import { stackOf } from "../stack.ts";
import type { Cell, Log } from "../suite.ts";
import type { System } from "../systems.ts";
import type { Plan } from "./plan.ts";
import { runRepetition } from "./rotation.ts";

/** The systems that the plan names, the machine, and the destinations of results and progress messages. */
export interface RunContext {
  readonly systems: readonly System[];
  readonly machine: MachineFacts;
  readonly folder: string;
  readonly log: Log;
}

const resumeFile = "full.jsonl";

/**
 * Measures the suites in sequence, and writes the results to `folder` after each repetition. A failure ends only its
 * repetition. Resolves with the IDs of the cells that lack samples because of one.
 */
export async function runPlan(plan: Plan, { systems, machine, folder, log }: RunContext): Promise<readonly string[]> {
  const samples = plan.name === "full" ? loadFinishedCells(plan, folder, log) : new Map<string, Sample[]>();
  const failedCells = new Set<string>();
  const record = ({ id }: Cell, sample: Sample): void => {
    samples.getOrInsertComputed(id, () => []).push(sample);
    log(formatSample(id, sample));
  };
  const writeResults = (): string => {
    const all = {
      machine,
      systems,
      suites: plan.suites,
      failedCells: [...failedCells],
      cells: Object.fromEntries(samples),
    };
    const versions = systems.map(({ name, version }) => `${name}: ${version}\n`).join("");
    const failures = [...failedCells].map((id) => `${id}: a repetition ended with an error\n`).join("");
    const report = `${versions}${failures}\n${formatReport(samples, plan.systems)}\n`;
    writeResult(folder, `${plan.name}.json`, `${JSON.stringify(all, null, 2)}\n`);
    writeResult(folder, `${plan.name}.txt`, report);
    return report;
  };
  for (const suite of plan.suites) {
    const cells = suite.cells.filter(({ id }) => !samples.has(id));
    const rotation = { ...suite, cells, systems: systems.filter(({ kind }) => suite.supports.includes(kind)) };
    for (const { id, title } of cells) log(`${id}: ${title}`);
    for (let repetition = 1; repetition <= suite.timing.repetitions; repetition++) {
      await runRepetition(rotation, repetition, record, log).catch((error: unknown) => {
        log(`repetition ${repetition} FAILED: ${stackOf(error)}`);
        const expected = repetition * suite.timing.slices * rotation.systems.length * (suite.variants?.length ?? 1);
        for (const { id } of cells) if (samples.get(id)?.length !== expected) failedCells.add(id);
      });
      writeResults();
    }
    const finished = plan.name === "full" ? cells.filter(({ id }) => !failedCells.has(id)) : [];
    for (const { id } of finished) saveCell(folder, resumeFile, { cell: id, samples: samples.get(id) ?? [] });
  }
  log(`\n${writeResults()}`);
  log(`wrote the tables and samples to ${folder}/${plan.name}.{txt,json}`);
  return [...failedCells];
}

/** The samples of the selected cells that an earlier run finished. */
function loadFinishedCells({ suites }: Plan, folder: string, log: Log): Map<string, Sample[]> {
  const selected = new Set(suites.flatMap(({ cells }) => cells.map(({ id }) => id)));
  const saved = loadSavedCells(folder, resumeFile).filter(({ cell }) => selected.has(cell));
  if (saved.length > 0)
    log(`skipping ${saved.length} cells recorded in ${folder}/${resumeFile}; delete that file to measure them again`);
  return new Map(saved.map(({ cell, samples }) => [cell, [...samples]]));
}
