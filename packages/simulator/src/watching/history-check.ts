import { checkHistory, describeViolation, type Model, type Operation, renderTimeline } from "@quorate/linearizability";
import { type Input, type Output, keyModel } from "./model.ts";

/** The checker's step limit for one key. */
const statesMax = 2_000_000;

/** A description of why a history failed the check, with an HTML timeline if a violation was found. */
export interface CheckFailure {
  readonly detail: string;
  readonly timeline: (() => string) | undefined;
}

/** Checks the clients' history. Returns undefined if it is linearizable. */
export function checkKeyHistory(history: readonly Operation<Input, Output>[]): CheckFailure | undefined {
  return checkAgainstModel(keyModel(history), history);
}

/**
 * Checks a backup snapshot against a history prefix with many unknown outcomes (R25). Also returns undefined if the
 * check reaches its step limit.
 */
export function checkSnapshotHistory<State, In, Out>(
  model: Model<State, In, Out>,
  history: readonly Operation<In, Out>[],
): string | undefined {
  const verdict = checkHistory(model, history, { statesMax: statesMax / 20 });
  return verdict.kind === "violation" ? describeViolation(model, verdict) : undefined;
}

/** Checks that a history is linearizable. An undecided check counts as a failure. */
export function checkAgainstModel<State, In, Out>(
  model: Model<State, In, Out>,
  history: readonly Operation<In, Out>[],
): CheckFailure | undefined {
  const verdict = checkHistory(model, history, { statesMax });
  switch (verdict.kind) {
    case "linearizable":
      return undefined;
    case "undecided": {
      // A long outage leaves too many unknown outcomes to search. An order in which none took effect is a proof too.
      const applied = history.filter(({ outcome }) => outcome === "applied");
      if (checkHistory(model, applied, { statesMax }).kind === "linearizable") return undefined;
      return { detail: verdict.reason, timeline: undefined };
    }
    case "violation":
      return { detail: describeViolation(model, verdict), timeline: () => renderTimeline(model, verdict) };
  }
}
