import { getOrInsert } from "@quorate/primitives";

/**
 * A step from one learned state of a key to the next. A barrier is a point at which the learner has caught up with all
 * earlier writes; barriers are numbered in the order in which they begin.
 */
export interface StateTransition {
  /** The transaction whose write the step includes. Undefined if the step consists of single-key writes. */
  readonly transaction: string | undefined;
  /** Whether intermediate states were missed, so that the step may also include writes of unknown transactions. */
  readonly isGap: boolean;
  /** The step's transactions committed after the barrier with this number began. */
  readonly from: number;
  /** The step's transactions committed before any barrier with a higher number began. */
  readonly to: number;
}

/** The list that contains a step, and the step's index in it. */
type TransitionRef = readonly [steps: readonly StateTransition[], index: number];

/**
 * Determines which steps cannot yet be published after the barrier `endedBarrier`, because they could expose part of a
 * transaction (R32). Takes the steps of each key, oldest first. Returns, for each affected list, the index of the first
 * step to hold back. The function is pure.
 *
 * A transaction is complete, and all its writes are among the steps, if it committed before that barrier began. A step
 * is held back if it may include an incomplete transaction, follows a held step of its key, or may share a transaction
 * with a held step.
 */
export function selectHeldBack(
  lists: Iterable<readonly StateTransition[]>,
  endedBarrier: number,
): ReadonlyMap<readonly StateTransition[], number> {
  const refs = [...lists].flatMap((steps) => steps.map((_, index): TransitionRef => [steps, index]));
  const exact = refs.filter((ref) => !transitionAt(ref).isGap && transitionAt(ref).transaction !== undefined);
  const gaps = refs.filter((ref) => transitionAt(ref).isGap);
  const siblings = new Map<string | undefined, TransitionRef[]>();
  for (const ref of exact) getOrInsert(siblings, transitionAt(ref).transaction, () => []).push(ref);
  const toHold = gaps.filter((ref) => transitionAt(ref).to >= endedBarrier);
  for (const all of siblings.values())
    if (all.every((ref) => transitionAt(ref).to >= endedBarrier)) toHold.push(all[0] as TransitionRef);
  for (const sorted of [exact, gaps]) sorted.sort((a, b) => transitionAt(a).to - transitionAt(b).to);
  const holdBackSince = (sorted: TransitionRef[], barrier: number): void => {
    while (sorted.length > 0 && transitionAt(sorted.at(-1) as TransitionRef).to >= barrier)
      toHold.push(sorted.pop() as TransitionRef);
  };
  const held = new Map<readonly StateTransition[], number>();
  for (let ref = toHold.pop(); ref !== undefined; ref = toHold.pop()) {
    const [steps, index] = ref;
    const before = held.get(steps) ?? steps.length;
    if (index >= before) continue;
    held.set(steps, index);
    for (const { transaction, isGap, from } of steps.slice(index, before)) {
      if (isGap) holdBackSince(exact, from);
      if (isGap || transaction !== undefined) holdBackSince(gaps, from);
      for (const sibling of siblings.get(transaction) ?? []) toHold.push(sibling);
      siblings.delete(transaction);
    }
  }
  return held;
}

function transitionAt([steps, index]: TransitionRef): StateTransition {
  return steps[index] as StateTransition;
}
