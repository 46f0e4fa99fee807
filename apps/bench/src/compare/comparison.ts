import { type Arguments, selectCells, UsageError } from "../arguments.ts";
import { writeResult } from "../report/files.ts";
import { findTools, readMachineFacts } from "../report/machine-facts.ts";
import { formatSample } from "../report/text.ts";
import type { RunOutput } from "../run.ts";
import type { Sample } from "../samples/sample.ts";
import { stackOf } from "../stack.ts";
import { deployActors } from "./actor-deployment.ts";
import { deploy } from "./deployment.ts";
import { runRepetition, type Timing } from "./rotation.ts";
import { runSlicedRepetition, type SliceTiming } from "./slices.ts";
import { resolveSystem } from "./systems.ts";
import { formatComparison } from "./tables.ts";
import { type ActorWorkload, actorWorkloads, gatewayWorkloads, type Workload, workloads } from "./workloads.ts";

type Cell = Workload | ActorWorkload;

/** The systems and workloads that `--compare` measures. */
export interface Comparison {
  readonly systems: readonly string[];
  readonly cells: readonly Cell[];
  readonly timing: Timing;
  readonly actorTiming: SliceTiming;
}

/** The numbers of repetitions are even, so that both orders count equally. */
const quickTiming: Timing = { repetitions: 2, jitWarmUpMs: 6_000, warmUpMs: 1_000, measureMs: 2_000 };
const normalTiming: Timing = { repetitions: 6, jitWarmUpMs: 20_000, warmUpMs: 8_000, measureMs: 5_000 };
const quickActorTiming: SliceTiming = { repetitions: 1, jitWarmUpMs: 3_000, slices: 2, sliceMs: 500 };
const normalActorTiming: SliceTiming = { repetitions: 2, jitWarmUpMs: 20_000, slices: 4, sliceMs: 1_000 };

/** Builds the comparison for a command line. Throws a `UsageError` if it selects no cell. */
export function buildComparison({ mode, compare, only, repetitions }: Arguments): Comparison {
  const timing = mode === "quick" ? quickTiming : normalTiming;
  const actorTiming = mode === "quick" ? quickActorTiming : normalActorTiming;
  const hasGateway = compare.includes("gateway");
  const supported = [
    ...(compare.includes("restate") ? [] : hasGateway ? gatewayWorkloads : workloads),
    ...(compare.includes("etcd") || hasGateway ? [] : actorWorkloads),
  ];
  if (supported.length === 0)
    throw new UsageError(`--compare: ${hasGateway ? "gateway" : "etcd"} and restate have no cell in common`);
  return {
    systems: compare,
    cells: selectCells(supported, only),
    timing: { ...timing, repetitions: repetitions ?? timing.repetitions },
    actorTiming: { ...actorTiming, repetitions: repetitions ?? actorTiming.repetitions },
  };
}

/** Runs a comparison, and writes the results after each set of clusters. Resolves with the IDs of the failed cells. */
export async function runComparison(comparison: Comparison, { folder, log }: RunOutput): Promise<readonly string[]> {
  const { cells, timing, actorTiming } = comparison;
  const systems = comparison.systems.map((name) => resolveSystem(name, log));
  const machine = readMachineFacts(findTools());
  const versions = systems.map(({ name, version }) => `${name}: ${version}\n`).join("");
  const samples = new Map<string, readonly Sample[]>();
  const formatReport = (): string => `${versions}\n${formatComparison(samples, comparison.systems)}\n`;
  const record = ({ id }: Pick<Cell, "id">, sample: Sample): void => {
    samples.set(id, [...(samples.get(id) ?? []), sample]);
    log(formatSample(id, sample));
  };
  const failedCells = new Set<string>();
  const saveAfter = async (running: Promise<void>, group: readonly Cell[], repetition: number): Promise<void> => {
    try {
      await running;
    } catch (error) {
      log(`repetition ${repetition} FAILED: ${stackOf(error)}`);
      for (const { id } of group) failedCells.add(id);
    }
    const all = { ...timing, actorTiming, machine, systems, cells: Object.fromEntries(samples) };
    writeResult(folder, "compare.json", `${JSON.stringify(all, null, 2)}\n`);
    writeResult(folder, "compare.txt", formatReport());
  };
  const keyCells = cells.filter((cell) => cell.environment !== "actors");
  for (let repetition = 1; repetition <= timing.repetitions; repetition++) {
    for (const group of Map.groupBy(keyCells, ({ environment }) => environment).values()) {
      await saveAfter(runRepetition({ ...timing, systems, deploy, record }, group, repetition), group, repetition);
    }
  }
  const actorCells = cells.filter((cell) => cell.environment === "actors");
  for (let repetition = 1; actorCells.length > 0 && repetition <= actorTiming.repetitions; repetition++) {
    const rotation = { ...actorTiming, systems, deploy: deployActors, record };
    await saveAfter(runSlicedRepetition(rotation, actorCells, repetition), actorCells, repetition);
  }
  log(`\n${formatReport()}`);
  log(`wrote the tables and samples to ${folder}/compare.{txt,json}`);
  return [...failedCells];
}
