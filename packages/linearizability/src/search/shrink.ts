import type { Model } from "../model.ts";
import { compareCallTimes, type Entry, buildSchedule } from "./schedule.ts";
import { findLinearization } from "./search.ts";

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

/**
 * Relaxes operations, singly and in groups, as long as the rest still cannot be linearized. A relaxed operation is
 * treated as unknown: it takes effect at any time after its call, or never. That only weakens the history, so the
 * remainder is a real violation. Removing a write instead could create a spurious one.
 */
export function shrinkViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  contradiction: Contradiction<State, Input, Output>,
  bounds: ShrinkBounds,
): ShrinkResult<Input, Output> {
  return new Shrinker(model, contradiction, bounds).run();
}

/** The cost of an attempt per entry, for sorting and scheduling it again. */
const stepsPerEntry = 4;

class Shrinker<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #contradiction: Contradiction<State, Input, Output>;
  readonly #bounds: ShrinkBounds;
  /**
   * The entries that keep their recorded output and return time, in call order, excluding the one that cannot be
   * linearized.
   */
  #fixed: Set<Entry<Input, Output>>;
  #steps = 0;
  #isMinimal = true;

  constructor(
    model: Model<State, Input, Output>,
    contradiction: Contradiction<State, Input, Output>,
    bounds: ShrinkBounds,
  ) {
    this.#model = model;
    this.#contradiction = contradiction;
    this.#bounds = bounds;
    const { entries, stuck } = contradiction;
    const isFixed = (entry: Entry<Input, Output>): boolean =>
      entry.output !== undefined &&
      entry !== stuck &&
      !(entry.return === Number.POSITIVE_INFINITY && this.#isReadOnly(entry));
    this.#fixed = new Set(entries.filter(isFixed).toSorted(compareCallTimes));
  }

  run(): ShrinkResult<Input, Output> {
    // Drop the constraints of reads first: that makes the search cheaper, and a write explains a violation better than
    // another read.
    this.#relaxEntries([...this.#fixed].filter((entry) => this.#isReadOnly(entry)));
    this.#tryLikelySubset();
    this.#relaxEntries([...this.#fixed].filter((entry) => !this.#isReadOnly(entry)));
    return { part: [...this.#fixed, this.#contradiction.stuck].toSorted(compareCallTimes), isMinimal: this.#isMinimal };
  }

  /**
   * Most violations involve only the non-linearizable operation, the writes that could explain its output, and the last
   * write before it. Trying that set first is much faster than bisecting many writes.
   */
  #tryLikelySubset(): void {
    const { size } = this.#fixed;
    // The search tries every pair of the writes that are treated as unknown, so its cost is quadratic.
    if (2 * size ** 2 > this.#bounds.stepsPerAttempt) return;
    const isKept = (entry: Entry<Input, Output>) => this.#isReadOnly(entry) || this.#couldExplain(entry);
    const certain = [...this.#fixed].filter(isKept);
    const others = [...this.#fixed].filter((entry) => !isKept(entry));
    for (let count = 1; count <= 16 && 4 * (certain.length + count) <= size; count *= 4) {
      const kept = new Set([...certain, ...others.slice(-count)]);
      if (this.#checkSubset(kept) !== "contradiction") continue;
      this.#fixed = kept;
      return;
    }
  }

  #relaxEntries(group: readonly Entry<Input, Output>[]): void {
    if (group.length === 0) return;
    const relaxed = new Set(group);
    const kept = new Set([...this.#fixed].filter((entry) => !relaxed.has(entry)));
    const result = this.#checkSubset(kept);
    if (result === "contradiction") {
      this.#fixed = kept;
    } else if (result === "no budget") {
      this.#isMinimal = false;
    } else if (group.length > 1) {
      const half = group.length >>> 1;
      this.#relaxEntries(group.slice(0, half));
      this.#relaxEntries(group.slice(half));
    } else if (result === "undecided") {
      this.#isMinimal = false;
    }
  }

  /**
   * Checks whether the violation remains if all entries except `kept` and the non-linearizable one are treated as
   * having unknown outcomes.
   */
  #checkSubset(kept: ReadonlySet<Entry<Input, Output>>): "contradiction" | "order" | "undecided" | "no budget" {
    const { entries, stuck } = this.#contradiction;
    const { stepsPerAttempt, stepsMax } = this.#bounds;
    this.#steps += stepsPerEntry * entries.length;
    const allowed = Math.min(stepsPerAttempt, stepsMax - this.#steps);
    if (allowed <= 0) return "no budget";
    const weaker = entries.map((entry) => (entry === stuck || kept.has(entry) ? entry : relaxEntry(entry)));
    const result = findLinearization(this.#model, buildSchedule(this.#model, weaker), allowed);
    this.#steps += result.steps;
    if (result.kind === "dead-end") return "contradiction";
    return result.kind === "ordered" ? "order" : "undecided";
  }

  /** Whether an operation leads from a possible state to one in which the non-linearizable operation would be valid. */
  #couldExplain({ input }: Entry<Input, Output>): boolean {
    const { stuck, states } = this.#contradiction;
    const { step } = this.#model;
    return states.some((state) =>
      step(state, input, undefined).some((after) => step(after, stuck.input, stuck.output).length > 0),
    );
  }

  #isReadOnly({ input, output }: Entry<Input, Output>): boolean {
    return this.#model.isReadOnly?.(input, output) ?? false;
  }
}

function relaxEntry<Input, Output>(entry: Entry<Input, Output>): Entry<Input, Output> {
  return { ...entry, output: undefined, return: Number.POSITIVE_INFINITY };
}
