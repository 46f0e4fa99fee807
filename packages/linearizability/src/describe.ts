import { type Model, formatOperation, formatState } from "./model.ts";
import type { Operation } from "./operation.ts";
import type { Violation } from "./verdict.ts";

/**
 * Formats a violation as multi-line text that lists the conflicting operations and marks the one that cannot be
 * linearized.
 */
export function describeViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  violation: Violation<State, Input, Output>,
): string {
  const { key, part, stuck, states, history, isMinimal } = violation;
  const count = part.length === 1 ? "this operation" : `these ${part.length} operations`;
  const object = key === undefined ? "the object" : JSON.stringify(key);
  const clientWidth = Math.max(...part.map(({ client }) => client.length));
  const lines = part.map((operation) => {
    const mark = operation === stuck ? ">" : " ";
    return `${mark} ${operation.client.padEnd(clientWidth)}  ${describeOperation(model, operation)}`;
  });
  return [
    `${object} is not a linearizable ${model.name}: no order explains ${count} of the first ${history.length}`,
    ...lines,
    `when ${formatOperation(model, stuck.input, stuck.output)} was tried, the state was ${formatStates(model, states)}`,
    ...(isMinimal ? [] : ["a smaller counterexample may exist; shrinking reached its step limit"]),
  ].join("\n");
}

/** Formats an operation and its times as one line. */
export function describeOperation<State, Input, Output>(
  model: Model<State, Input, Output>,
  { input, output, call, return: returned, outcome }: Operation<Input, Output>,
): string {
  const text = formatOperation(model, input, outcome === "applied" ? output : undefined);
  switch (outcome) {
    case "applied":
      return `[${call}, ${returned}] ${text}`;
    case "unknown":
      return `[${call}, …) ${text}`;
    case "not-applied":
      return `[${call}, ${returned ?? "…"}] ${text} (not applied)`;
  }
}

function formatStates<State, Input, Output>(model: Model<State, Input, Output>, states: readonly State[]): string {
  return states.map((state) => formatState(model, state)).join(" or ");
}
