/** When a step of a writer began, and when it was acknowledged. */
export interface StepTimes {
  readonly call: number;
  return: number;
}

/**
 * A client that takes one step at a time, and repeats it until it is acknowledged. Its keys are spread over the listed
 * range, and hold the numbers of the steps that wrote them.
 */
export interface Writer {
  readonly id: number;
  /** It moves one key in transactions, which delete and insert. Otherwise it overwrites its keys in turn, one a step. */
  readonly isMover: boolean;
  /** Step 1 comes first. */
  readonly steps: StepTimes[];
}

/** The number of keys that a writer uses. */
export const slots = 5;

/** Returns the step number in each slot of a writer after `count` steps. */
export function stateAfter({ isMover }: Pick<Writer, "isMover">, count: number): ReadonlyMap<number, number> {
  const last = Array.from({ length: Math.min(count, isMover ? 1 : slots) }, (_, back) => count - back);
  return new Map(last.map((step) => [step % slots, step]));
}

/**
 * Checks a list as one atomic read. `seen` has the slots of each writer. Each writer must appear as after some step, and
 * all those states must have held at a single point in time between the call and the first entry.
 */
export function findListProblem(
  writers: readonly Writer[],
  seen: ReadonlyMap<number, ReadonlyMap<number, number>>,
  { call, firstEntry }: { readonly call: number; readonly firstEntry: number },
): string | undefined {
  let [from, until] = [
    { at: call, why: "the call" },
    { at: firstEntry, why: "the first entry" },
  ];
  for (const writer of writers) {
    const found = seen.get(writer.id) ?? new Map<number, number>();
    const count = Math.max(0, ...found.values());
    const expected = stateAfter(writer, count);
    if (found.size !== expected.size || [...expected].some(([slot, step]) => found.get(slot) !== step))
      return `writer ${writer.id} never had the steps ${[...found.values()].join()} together`;
    const began = count === 0 ? -Infinity : (writer.steps[count - 1]?.call ?? Infinity);
    const ended = writer.steps[count]?.return ?? Infinity;
    if (began > from.at) from = { at: began, why: `step ${count} of writer ${writer.id}, which it shows` };
    if (ended < until.at) until = { at: ended, why: `step ${count + 1} of writer ${writer.id}, which it lacks` };
  }
  return from.at <= until.at ? undefined : `${until.why}, came before ${from.why}`;
}
