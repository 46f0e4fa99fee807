import type { Sample } from "../samples/sample.ts";
import type { Deployment, Run } from "./deployment.ts";
import type { ComparedSystem } from "./systems.ts";
import { type Environment, RECORD_TTL_MS, type Workload } from "./workloads.ts";

/** How often and how long the workloads of a comparison run. */
export interface Timing extends Omit<Run, "seed"> {
  readonly repetitions: number;
  /** The load on a fresh cluster before its first measurement, divided among the workloads. */
  readonly jitWarmUpMs: number;
}

/** A comparison in progress. */
export interface Rotation extends Timing {
  readonly systems: readonly ComparedSystem[];
  readonly deploy: (system: ComparedSystem, environment: Environment) => Promise<Deployment>;
  readonly record: (workload: Pick<Workload, "id">, sample: Sample) => void;
}

/** Enough concurrency for V8 to optimize the hot paths, even if the workload itself has less. */
const JIT_CALLERS_MIN = 48;
/** Contended transfers over slow links complete only a few times per second. */
const DISTANT_TIME_FACTOR = 4;

/**
 * Measures workloads that share an environment, on one fresh cluster per system. The systems take turns at each
 * workload, in an order that is reversed in every other repetition.
 */
export async function runRepetition(
  rotation: Rotation,
  workloads: readonly Workload[],
  repetition: number,
): Promise<void> {
  const systems = repetition % 2 === 1 ? rotation.systems : rotation.systems.toReversed();
  const deployments = new Map<ComparedSystem, Deployment>();
  try {
    for (const workload of workloads) {
      for (const system of systems) {
        let deployment = deployments.get(system);
        if (deployment === undefined) {
          deployment = await rotation.deploy(system, workload.environment);
          deployments.set(system, deployment);
          if (workload.environment === "local") await warmUpJit(deployment, workloads, rotation.jitWarmUpMs);
        }
        const measured = await deployment.measure(workload, { ...durationsFor(workload, rotation), seed: repetition });
        rotation.record(workload, { contender: system.name, repetition, ...measured });
        // A cluster whose records are still expiring would take CPU from the next system.
        if (workload === workloads.at(-1)) await deployment.close();
      }
    }
  } finally {
    await Promise.all([...deployments.values()].map((deployment) => deployment.close()));
  }
}

/** Runs each workload for an equal share of `totalMs`, and discards the results. */
export async function warmUpJit<Cell extends Pick<Workload, "callers">>(
  deployment: Deployment<Cell>,
  workloads: readonly Cell[],
  totalMs: number,
): Promise<void> {
  for (const workload of workloads) {
    const callers = Math.max(JIT_CALLERS_MIN, workload.callers);
    await deployment.measure({ ...workload, callers }, { warmUpMs: 0, measureMs: totalMs / workloads.length, seed: 0 });
  }
}

function durationsFor(
  { environment, callers }: Workload,
  { warmUpMs, measureMs, jitWarmUpMs }: Timing,
): Omit<Run, "seed"> {
  if (environment === "expiring") {
    // Expiry follows the load with a delay of one TTL, so the rate oscillates with that period.
    return { warmUpMs: jitWarmUpMs + 2 * RECORD_TTL_MS, measureMs: 2 * Math.max(measureMs, RECORD_TTL_MS) };
  }
  const factor = environment === "distant" && callers > 1 ? DISTANT_TIME_FACTOR : 1;
  return { warmUpMs, measureMs: factor * measureMs };
}
