import { contenderName, type Sample } from "../samples/sample.ts";
import type { Cell, Deployment, Log, Run, Suite, Timing } from "../suite.ts";
import type { System } from "../systems.ts";

/** A suite with the cells, systems and timing that a run has selected. */
export interface Rotation extends Pick<Suite, "cells" | "variants" | "deploy"> {
  readonly systems: readonly System[];
  readonly timing: Timing;
}

/** Enough concurrency for V8 to optimize the hot paths, even if the workload itself has less. */
const jitCallersMin = 48;

/**
 * Measures the cells on one new cluster per contender. The contenders alternate (A B C C B A), so that a change in the
 * machine's speed affects them alike. Each round of slices is recorded as a repetition of its own.
 */
export async function runRepetition(
  rotation: Rotation,
  repetition: number,
  record: (cell: Cell, sample: Sample) => void,
  log: Log,
): Promise<void> {
  const { cells, systems, variants = [undefined] } = rotation;
  const { slices, jitWarmUpMs, warmUpMs, measureMs } = rotation.timing;
  const contenders = systems.flatMap((system) =>
    variants.map((variant) => createContender(rotation, system, variant, log)),
  );
  const turns = cells.flatMap((cell) =>
    Array.from({ length: slices }, (_, slice) => ({
      cell,
      round: (repetition - 1) * slices + slice + 1,
      order: (repetition + slice) % 2 === 1 ? contenders : contenders.toReversed(),
    })),
  );
  try {
    // The warm-up alternates too, because a cluster slows down while it idles through the whole warm-up of another.
    const jitRun = { warmUpMs: 0, measureMs: jitWarmUpMs / turns.length, seed: 0, callersMin: jitCallersMin };
    for (const { cell, order } of jitWarmUpMs > 0 ? turns : []) {
      for (const contender of order) await contender.measure(cell, jitRun);
    }
    for (const [index, { cell, round, order }] of turns.entries()) {
      for (const contender of order) {
        const measured = await contender.measure(cell, { warmUpMs, measureMs, seed: round });
        record(cell, { contender: contender.name, repetition: round, ...measured });
        // Background work, such as the expiry of records, would take CPU time from the next contender.
        if (index === turns.length - 1) await contender.close();
      }
    }
  } finally {
    await Promise.all(contenders.map((contender) => contender.close()));
  }
}

/** The cluster starts with the first measurement. `close` may be called more than once. */
function createContender(rotation: Rotation, system: System, variant: string | undefined, log: Log) {
  const closeSteps: (() => unknown)[] = [];
  let deployment: Deployment | undefined;
  return {
    name: contenderName(system.name, variant),
    async measure(cell: Cell, run: Run) {
      deployment ??= await rotation.deploy({ system, variant, log, onClose: (step) => void closeSteps.push(step) });
      return await deployment.measure(cell, run);
    },
    async close() {
      while (closeSteps.length > 0) await closeSteps.pop()?.();
    },
  };
}
