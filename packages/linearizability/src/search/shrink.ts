import type { Model } from "../model.ts";
import { compareCallTimes, type Entry, buildSchedule } from "./schedule.ts";
import { type SearchResult, findLinearization } from "./search.ts";

/** The limits on shrinking a violation, in model steps per attempt and in total. */
export interface ShrinkBounds {
  readonly stepsPerAttempt: number;
  readonly stepsMax: number;
}

/** Entries that cannot be linearized. */
export interface Contradiction<State, Input, Output> {
  readonly entries: readonly Entry<Input, Output>[];
  /**
   * The entry that cannot be linearized. It is never treated as unknown, because without its output the entries can be
   * linearized.
   */
  readonly stuck: Entry<Input, Output>;
  /** The states that the object could have had when `stuck` was tried. */
  readonly states: readonly State[];
}

/** A small subset of the entries that still cannot be linearized. */
export interface ShrinkResult<Input, Output> {
  readonly part: readonly Entry<Input, Output>[];
  readonly isMinimal: boolean;
}

/** The cost of an attempt per entry, for sorting and scheduling it again. */
const stepsPerEntry = 4;

/**
 * Relaxes operations, singly and in groups, as long as the rest still cannot be linearized. A relaxed operation is
 * treated as unknown: it takes effect at any time after its call, or never. That only weakens the history, so the
 * remainder is a real violation. Removing a write instead could create a spurious one.
 */
export function shrinkViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  { entries, stuck, states }: Contradiction<State, Input, Output>,
  { stepsPerAttempt, stepsMax }: ShrinkBounds,
): ShrinkResult<Input, Output> {
  type Own = Entry<Input, Output>;
  const { step } = model;
  const isReadOnly = ({ input, output }: Own): boolean => model.isReadOnly?.(input, output) ?? false;
  const isFixed = (entry: Own): boolean =>
    entry.output !== undefined && entry !== stuck && !(entry.return === Number.POSITIVE_INFINITY && isReadOnly(entry));
  /** The entries that keep their recorded output and return time, in call order, excluding `stuck`. */
  let fixed = new Set(entries.filter(isFixed).toSorted(compareCallTimes));
  let steps = 0;
  let isMinimal = true;

  /** Treats all entries except `kept` and `stuck` as unknown, and keeps them so if the violation remains. */
  function tryKeeping(kept: Set<Own>): SearchResult<State>["kind"] | "no budget" {
    steps += stepsPerEntry * entries.length;
    const allowed = Math.min(stepsPerAttempt, stepsMax - steps);
    if (allowed <= 0) return "no budget";
    const weaker = entries.map((entry) => (entry === stuck || kept.has(entry) ? entry : relaxEntry(entry)));
    const result = findLinearization(model, buildSchedule(model, weaker), allowed);
    steps += result.steps;
    if (result.kind === "dead-end") fixed = kept;
    return result.kind;
  }

  function relaxEntries(group: readonly Own[]): void {
    if (group.length === 0) return;
    const result = tryKeeping(fixed.difference(new Set(group)));
    if (result === "no budget" || (result === "exhausted" && group.length === 1)) isMinimal = false;
    else if (result !== "dead-end" && group.length > 1) {
      const half = group.length >>> 1;
      relaxEntries(group.slice(0, half));
      relaxEntries(group.slice(half));
    }
  }

  /** Whether an operation leads from a possible state to one in which the non-linearizable operation would be valid. */
  const couldExplain = ({ input }: Own): boolean =>
    states.some((state) =>
      step(state, input, undefined).some((after) => step(after, stuck.input, stuck.output).length > 0),
    );

  /**
   * Most violations involve only the non-linearizable operation, the writes that could explain its output, and the last
   * write before it. Trying that set first is much faster than bisecting many writes.
   */
  function tryLikelySubset(): void {
    // The search tries every pair of the writes that are treated as unknown, so its cost is quadratic.
    if (2 * fixed.size ** 2 > stepsPerAttempt) return;
    const isKept = (entry: Own) => isReadOnly(entry) || couldExplain(entry);
    const certain = [...fixed].filter(isKept);
    const others = [...fixed].filter((entry) => !isKept(entry));
    for (let count = 1; count <= 16 && 4 * (certain.length + count) <= fixed.size; count *= 4) {
      if (tryKeeping(new Set([...certain, ...others.slice(-count)])) === "dead-end") return;
    }
  }

  // Drop the constraints of reads first: that makes the search cheaper, and a write explains a violation better than
  // another read.
  relaxEntries([...fixed].filter(isReadOnly));
  tryLikelySubset();
  relaxEntries([...fixed].filter((entry) => !isReadOnly(entry)));
  return { part: [...fixed, stuck].toSorted(compareCallTimes), isMinimal };
}

function relaxEntry<Input, Output>(entry: Entry<Input, Output>): Entry<Input, Output> {
  return { ...entry, output: undefined, return: Number.POSITIVE_INFINITY };
}
