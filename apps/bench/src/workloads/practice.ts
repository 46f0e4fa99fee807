import type { Context } from "./cell.ts";
import { type Contender, measure, type Task } from "./contenders.ts";
import type { Keys } from "../generators/load.ts";

/** Enough for V8 to compile what it runs often, where a task has fewer at once. */
const IN_FLIGHT_MIN = 64;

/**
 * Has each contender do a task for a while before it is measured at it for the first time, as nodes and clients have that
 * have served for longer than a minute. Until then V8 compiles what they run, which doubles their speed.
 */
export async function practise(
  context: Context,
  task: Omit<Task, "keys" | "repetition">,
  keysFor: (contender: Contender) => Promise<Keys>,
  contenders: readonly Contender[],
): Promise<void> {
  const { arena, practiceMs, say } = context;
  if (practiceMs === 0) return;
  const inFlight = Math.max(IN_FLIGHT_MIN, task.inFlight);
  for (const contender of contenders) {
    if (!arena.isFirst(`${contender}: ${task.operation}`)) continue;
    say(`  warming up ${contender}`);
    const keys = await keysFor(contender);
    await measure({ ...context, warmUpMs: 0, measureMs: practiceMs }, contender, {
      ...task,
      inFlight,
      keys,
      repetition: 0,
    });
  }
}
