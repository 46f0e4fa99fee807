import { type Arguments, selectCells } from "../arguments.ts";
import { writeResult } from "../report/files.ts";
import { findTools, readMachineFacts } from "../report/machine-facts.ts";
import { formatSample } from "../report/text.ts";
import type { RunOutput } from "../run.ts";
import type { Sample } from "../samples/sample.ts";
import { stackOf } from "../stack.ts";
import { deploy } from "./deployment.ts";
import { runRepetition, type Timing } from "./rotation.ts";
import { resolveSystem } from "./systems.ts";
import { formatComparison } from "./tables.ts";
import { type Workload, workloads } from "./workloads.ts";

/** The systems and workloads that `--compare` measures. */
export interface Comparison {
  readonly systems: readonly string[];
  readonly cells: readonly Workload[];
  readonly timing: Timing;
}

/** The numbers of repetitions are even, so that both orders count equally. */
const quickTiming: Timing = { repetitions: 2, jitWarmUpMs: 6_000, warmUpMs: 1_000, measureMs: 2_000 };
const normalTiming: Timing = { repetitions: 6, jitWarmUpMs: 20_000, warmUpMs: 8_000, measureMs: 5_000 };

/** Builds the comparison for a command line. Throws a `UsageError` if it selects no cell. */
export function buildComparison({ mode, compare, only, repetitions }: Arguments): Comparison {
  const timing = mode === "quick" ? quickTiming : normalTiming;
  return {
    systems: compare,
    cells: selectCells(workloads, only),
    timing: { ...timing, repetitions: repetitions ?? timing.repetitions },
  };
}

/** Runs a comparison, and writes the results after each set of clusters. Resolves with the IDs of the failed cells. */
export async function runComparison(comparison: Comparison, { folder, log }: RunOutput): Promise<readonly string[]> {
  const { cells, timing } = comparison;
  const systems = comparison.systems.map((name) => resolveSystem(name, log));
  const machine = readMachineFacts(findTools());
  const versions = systems.map(({ name, version }) => `${name}: ${version}\n`).join("");
  const samples = new Map<string, readonly Sample[]>();
  const formatReport = (): string => `${versions}\n${formatComparison(samples, comparison.systems)}\n`;
  const record = ({ id }: Workload, sample: Sample): void => {
    samples.set(id, [...(samples.get(id) ?? []), sample]);
    log(formatSample(id, sample));
  };
  const failedCells = new Set<string>();
  for (let repetition = 1; repetition <= timing.repetitions; repetition++) {
    for (const group of Map.groupBy(cells, ({ environment }) => environment).values()) {
      try {
        await runRepetition({ ...timing, systems, deploy, record }, group, repetition);
      } catch (error) {
        log(`repetition ${repetition} FAILED: ${stackOf(error)}`);
        for (const { id } of group) failedCells.add(id);
      }
      const all = { ...timing, machine, systems, cells: Object.fromEntries(samples) };
      writeResult(folder, "compare.json", `${JSON.stringify(all, null, 2)}\n`);
      writeResult(folder, "compare.txt", formatReport());
    }
  }
  log(`\n${formatReport()}`);
  log(`wrote the tables and samples to ${folder}/compare.{txt,json}`);
  return [...failedCells];
}
