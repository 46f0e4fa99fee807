import { type Value, type Watch, copyValue, describeValue, isFunctionValue } from "../language/index.ts";
import { type Draft, functionNameOf } from "./draft.ts";
import type { Operation } from "./types.ts";

/** Creates an observer that records a client's operations while its program runs. */
export function createOperationRecorder(draft: Draft): Watch {
  return {
    functionName: "execute",
    onCall: (args) => recordCall(draft, args),
    onEnd: (end) => recordReturn(draft, end),
  };
}

/** Records the start of an operation, which is an outermost call of `execute`. */
function recordCall(draft: Draft, [key, action, message]: readonly Value[]): void {
  const { world, general, index, compiled } = draft;
  if (general.open !== undefined) {
    draft.general = { ...general, open: { ...general.open, depth: general.open.depth + 1 } };
    return;
  }
  const operation: Operation = {
    general: index,
    key: typeof key === "string" ? key : describeValue(key),
    action: isFunctionValue(action) ? functionNameOf(compiled.program, action) : describeValue(action),
    actionValue: action,
    message: copyValue(message),
    called: world.moment + 1,
    returned: undefined,
    result: undefined,
  };
  draft.world = { ...world, operations: [...world.operations, operation] };
  draft.general = { ...general, open: { operation: world.operations.length, depth: 1 } };
  draft.events.push({ kind: "called", general: index, operation: world.operations.length });
}

/** Records an operation's result. An operation that threw has no result. */
function recordReturn(draft: Draft, end: { readonly value: Value } | undefined): void {
  const { world, general, index } = draft;
  const { open } = general;
  if (open === undefined) return;
  if (open.depth > 1) {
    draft.general = { ...general, open: { ...open, depth: open.depth - 1 } };
    return;
  }
  draft.general = { ...general, open: undefined };
  if (end === undefined) return;
  const operation = world.operations[open.operation] as Operation;
  const ended = { ...operation, returned: world.moment + 1, result: copyValue(end.value) };
  draft.world = { ...world, operations: world.operations.with(open.operation, ended) };
  draft.events.push({ kind: "returned", general: index, operation: open.operation });
}
