import type { Path } from "./search/configuration.ts";
import type { SearchResult } from "./search/search.ts";
import type { Model } from "./model.ts";
import { compareCallTimes, type Entry, type Schedule } from "./search/schedule.ts";
import { type ShrinkBounds, shrinkViolation } from "./search/shrink.ts";
import type { Placed, Violation } from "./verdict.ts";

/**
 * Caps the history length used to compute the shrink budget. The counterexample of a longer history may not be minimal.
 */
const countMax = 1_000;

/** Builds the violation for one object from the result of a failed search. */
export function buildViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  key: string | undefined,
  schedule: Schedule<Input, Output>,
  { deadEnd, steps }: SearchResult<State> & { readonly kind: "dead-end" },
  statesMax: number,
): Violation<State, Input, Output> {
  const stuck = schedule.required[deadEnd.decision];
  if (stuck === undefined)
    throw new Error(`internal error: the schedule has no required operation at index ${deadEnd.decision}`);
  const prefix = takeHistoryPrefix(schedule, deadEnd.decision, stuck.return);
  const bounds = shrinkBoundsFor(prefix.length, steps, statesMax);
  const { part, isMinimal } = shrinkViolation(model, { entries: prefix, stuck, states: deadEnd.states }, bounds);
  return {
    kind: "violation",
    model: model.name,
    key,
    part: part.map(({ operation }) => operation),
    isMinimal,
    stuck: stuck.operation,
    states: deadEnd.states,
    history: prefix.map(({ operation }) => operation),
    order: toLinearization(schedule, deadEnd.path),
  };
}

/**
 * Returns the step limits for shrinking a counterexample. Proving that a few writes conflict takes time quadratic in
 * the number of other writes, which are treated as unknown.
 */
function shrinkBoundsFor(count: number, steps: number, statesMax: number): ShrinkBounds {
  const square = 4 * Math.min(count, countMax) ** 2;
  const stepsPerAttempt = 1_000 + 2 * steps + square;
  return { stepsPerAttempt, stepsMax: Math.max(2 * stepsPerAttempt, Math.min(20 * stepsPerAttempt, statesMax)) };
}

/** Returns the operations called by the given time. Those that returned later are optional, but keep their outputs. */
function takeHistoryPrefix<Input, Output>(
  { required, optional }: Schedule<Input, Output>,
  decision: number,
  end: number,
): Entry<Input, Output>[] {
  const returned = required.slice(0, decision + 1);
  const open = required.slice(decision + 1).filter(({ call }) => call <= end);
  const openEnded = open.map((entry) => ({ ...entry, return: Number.POSITIVE_INFINITY }));
  return [...returned, ...openEnded, ...optional.filter(({ call }) => call <= end)].toSorted(compareCallTimes);
}

function toLinearization<State, Input, Output>(
  { required, optional }: Schedule<Input, Output>,
  last: Path<State> | undefined,
): Placed<State, Input, Output>[] {
  const order: Placed<State, Input, Output>[] = [];
  for (let path = last; path !== undefined; path = path.before) {
    const entry = (path.kind === "required" ? required : optional)[path.number];
    if (entry !== undefined) order.push({ operation: entry.operation, state: path.state });
  }
  return order.toReversed();
}
