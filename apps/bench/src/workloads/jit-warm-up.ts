import type { Context } from "./cell.ts";
import { type Contender, measureContender, type Task } from "./contenders.ts";
import type { Keys } from "../generators/load.ts";

/** Enough concurrency for V8 to optimize the hot paths, even if the task itself has less. */
const IN_FLIGHT_MIN = 64;

/**
 * Runs a task on each contender before its first measurement, so that nodes and clients perform like long-running ones.
 * JIT compilation doubles their throughput in the first minute.
 */
export async function warmUpJit(
  context: Context,
  task: Omit<Task, "keys" | "repetition">,
  keysFor: (contender: Contender) => Promise<Keys>,
  contenders: readonly Contender[],
): Promise<void> {
  const { testbed, jitWarmUpMs, log } = context;
  if (jitWarmUpMs === 0) return;
  const timing = { ...context, warmUpMs: 0, measureMs: jitWarmUpMs };
  const inFlight = Math.max(IN_FLIGHT_MIN, task.inFlight);
  for (const contender of contenders) {
    if (!testbed.isFirstUse(`${contender}: ${task.operation}`)) continue;
    log(`  warming up ${contender}`);
    const keys = await keysFor(contender);
    await measureContender(timing, contender, { ...task, inFlight, keys, repetition: 0 });
  }
}
