import type { Deployment } from "./deployment.ts";
import { type Rotation, warmUpJit } from "./rotation.ts";
import type { ComparedSystem } from "./systems.ts";
import type { ActorWorkload } from "./workloads.ts";

/** How often and how long the actor workloads run. */
export interface SliceTiming {
  readonly repetitions: number;
  readonly jitWarmUpMs: number;
  /** The number of measurements of each workload on each cluster. */
  readonly slices: number;
  readonly sliceMs: number;
}

/** A comparison of actor systems in progress. */
export interface SlicedRotation extends SliceTiming, Pick<Rotation, "systems" | "record"> {
  readonly deploy: (system: ComparedSystem) => Promise<Deployment<ActorWorkload>>;
}

/**
 * Measures the workloads on one fresh cluster per system. The systems alternate in short slices (A B C C B A), so that
 * a change in the machine's speed affects them alike. Each round of slices is recorded as a repetition of its own.
 */
export async function runSlicedRepetition(
  { systems, deploy, record, jitWarmUpMs, slices, sliceMs }: SlicedRotation,
  workloads: readonly ActorWorkload[],
  repetition: number,
): Promise<void> {
  const turns: (readonly [name: string, Deployment<ActorWorkload>])[] = [];
  try {
    for (const system of repetition % 2 === 1 ? systems : systems.toReversed()) {
      turns.push([system.name, await deploy(system)]);
    }
    for (const workload of workloads) {
      // The warm-up alternates too. A cluster that idled through the whole warm-up of another was a fifth slower.
      for (let slice = 1; slice <= slices; slice++) {
        for (const [, deployment] of turns)
          await warmUpJit(deployment, [workload], jitWarmUpMs / workloads.length / slices);
      }
      for (let slice = 1; slice <= slices; slice++) {
        const round = (repetition - 1) * slices + slice;
        for (const [contender, deployment] of slice % 2 === 1 ? turns : turns.toReversed()) {
          const measured = await deployment.measure(workload, { warmUpMs: 0, measureMs: sliceMs, seed: round });
          record(workload, { contender, repetition: round, ...measured });
        }
      }
    }
  } finally {
    await Promise.all(turns.map(([, deployment]) => deployment.close()));
  }
}
