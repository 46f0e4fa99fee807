import type { Model } from "./model.ts";
import type { Operation } from "./operation.ts";

/** Decides by brute force, trying every order, whether the history of one object is linearizable. */
export function isLinearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): boolean {
  return hasValidOrder(
    model,
    model.initial,
    operations.filter(({ outcome }) => outcome !== "not-applied"),
  );
}

function hasValidOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  remaining: readonly Operation<Input, Output>[],
): boolean {
  if (remaining.every(({ outcome }) => outcome === "unknown")) return true;
  return remaining.some((first) => {
    const isTooLate = remaining.some((other) => other.outcome === "applied" && (other.return ?? 0) < first.call);
    if (isTooLate) return false;
    const rest = remaining.filter((other) => other !== first);
    return model.step(state, first.input, first.output).some((next) => hasValidOrder(model, next, rest));
  });
}
