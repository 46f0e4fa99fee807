import type { Model } from "./model.ts";
import type { Operation } from "./operation.ts";
import { formatValue } from "./text.ts";

/**
 * Validates a history and splits it by key, in order, omitting operations that were not applied. Throws a TypeError with
 * the index of the first operation that is malformed or that the model rejects.
 */
export function splitHistory<Input, Output>(
  { problem: problemOfModel }: Pick<Model<unknown, Input, Output>, "problem">,
  operations: readonly Operation<Input, Output>[],
): ReadonlyMap<string | undefined, readonly Operation<Input, Output>[]> {
  const objects = new Map<string | undefined, Operation<Input, Output>[]>();
  for (const [index, operation] of operations.entries()) {
    if (typeof operation !== "object" || operation === null) {
      throw new TypeError(`operation ${index} of the history must be an object, got ${formatValue(operation)}`);
    }
    const problem = validateOperation(operation) ?? problemOfModel?.(operation.input, operation.output);
    if (problem !== undefined)
      throw new TypeError(`operation ${index} of the history, ${formatOperationLabel(operation)}: ${problem}`);
    if (operation.outcome === "not-applied") continue;
    objects.getOrInsert(operation.key, []).push(operation);
  }
  return objects;
}

function validateOperation(operation: Operation): string | undefined {
  const { client, key, call, return: returned, output, outcome } = operation;
  if (typeof client !== "string") return `client must be a string, got ${formatValue(client)}`;
  if (key !== undefined && typeof key !== "string") return `key must be a string or undefined, got ${formatValue(key)}`;
  if (!Number.isFinite(call)) return `call must be a finite number, got ${formatValue(call)}`;
  if (returned !== undefined && !Number.isFinite(returned)) {
    return `return must be a finite number, or undefined if the operation never returned, got ${formatValue(returned)}`;
  }
  if (returned !== undefined && returned < call) return `return (${returned}) must not be earlier than call (${call})`;
  switch (outcome) {
    case "applied":
      if (returned === undefined)
        return 'an applied operation must have a return time; use the outcome "unknown" if it never returned';
      return output === undefined
        ? "an applied operation must have an output; use null if it returns nothing"
        : undefined;
    case "unknown":
      return output === undefined
        ? undefined
        : `an operation with an unknown outcome must have no output, got ${formatValue(output)}`;
    case "not-applied":
      return undefined;
    default:
      return `outcome must be "applied", "not-applied" or "unknown", got ${formatValue(outcome)}`;
  }
}

function formatOperationLabel({ client, key, input }: Operation): string {
  return `${formatValue(input)} by ${formatValue(client)}${key === undefined ? "" : ` on ${formatValue(key)}`}`;
}
