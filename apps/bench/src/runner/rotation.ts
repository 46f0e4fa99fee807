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
/** The length of one turn of the warm-up by count. */
const jitTurnMs = 2_000;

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
  const { slices, jitWarmUpMs, jitWarmUpCalls = 0, warmUpMs, measureMs } = rotation.timing;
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
    const jitRun = { warmUpMs: 0, measureMs: jitWarmUpMs / turns.length, seed: 0 };
    for (const { cell, order } of jitWarmUpMs > 0 ? turns : []) {
      // The calls by count follow, so such a cell can run as it is, which gives its cold figure.
      const isCounted = jitWarmUpCalls > 0 && cell.hotPath !== undefined;
      for (const contender of order) {
        const { metrics } = await contender.measure(
          cell,
          isCounted ? jitRun : { ...jitRun, callersMin: jitCallersMin },
        );
        if (isCounted) contender.coldRates.getOrInsert(cell, metrics["perSecond"] ?? 0);
      }
    }
    for (const [path, [cell]] of Map.groupBy(cells, ({ hotPath }) => hotPath))
      if (path !== undefined && cell !== undefined)
        await warmUpByCount(contenders, cell.warmUpCell ?? cell, jitWarmUpCalls);
    for (const [index, { cell, round, order }] of turns.entries()) {
      for (const contender of order) {
        const { metrics, errors } = await contender.measure(cell, { warmUpMs, measureMs, seed: round });
        const coldPerSecond = contender.coldRates.get(cell);
        const all = coldPerSecond === undefined ? metrics : { ...metrics, coldPerSecond };
        record(cell, { contender: contender.name, repetition: round, metrics: all, errors });
        // Background work, such as the expiry of records, would take CPU time from the next contender.
        if (index === turns.length - 1) await contender.close();
      }
    }
  } finally {
    await Promise.all(contenders.map((contender) => contender.close()));
  }
}

/** Runs a cell in turns until each contender has served this many calls. */
async function warmUpByCount(
  contenders: readonly ReturnType<typeof createContender>[],
  cell: Cell,
  calls: number,
): Promise<void> {
  const remaining = new Map(calls > 0 ? contenders.map((contender) => [contender, calls]) : []);
  while (remaining.size > 0) {
    for (const [contender, left] of remaining) {
      const run = { warmUpMs: 0, measureMs: jitTurnMs, seed: 0, callersMin: jitCallersMin };
      const served = (((await contender.measure(cell, run)).metrics["perSecond"] ?? 0) * jitTurnMs) / 1_000;
      if (served === 0) throw new Error(`${contender.name} served no call of ${cell.id} during its warm-up`);
      if (served >= left) remaining.delete(contender);
      else remaining.set(contender, left - served);
    }
  }
}

/** The cluster starts with the first measurement. `close` may be called more than once. */
function createContender(rotation: Rotation, system: System, variant: string | undefined, log: Log) {
  const closeSteps: (() => unknown)[] = [];
  let deployment: Deployment | undefined;
  return {
    name: contenderName(system.name, variant),
    /** The throughput of each cell in its first turn. */
    coldRates: new Map<Cell, number>(),
    async measure(cell: Cell, run: Run) {
      deployment ??= await rotation.deploy({ system, variant, log, onClose: (step) => void closeSteps.push(step) });
      return await deployment.measure(cell, run);
    },
    async close() {
      while (closeSteps.length > 0) await closeSteps.pop()?.();
    },
  };
}
