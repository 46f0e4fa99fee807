import type { AnyActorLogic, AnyStateMachine } from "xstate";

/** The kinds of actor logic that can be made durable. A "reducer" has no side effects, like `fromTransition`. */
export type LogicKind = "machine" | "promise" | "reducer";

const raised = new WeakSet<object>();

/** The error for a feature that cannot be made durable. A machine's `onError` must never receive it. */
export function unsupportedError(message: string): TypeError {
  const error = new TypeError(message);
  raised.add(error);
  return error;
}

/** Whether an error comes from {@link unsupported}. */
export function isUnsupported(error: unknown): boolean {
  return raised.has(error as object);
}

/** Whether a value is a state machine. `instanceof` would fail for another copy of XState. */
export function isMachine(value: unknown): value is AnyStateMachine {
  return typeof value === "object" && value !== null && "root" in value && "implementations" in value;
}

/** Classifies actor logic, or describes why it is not durable. XState does not label logic, so this probes it. */
export function kindOf(logic: AnyActorLogic): LogicKind | { readonly problem: string } {
  if (isMachine(logic)) return "machine";
  if (logic.start === undefined) return "reducer";
  const creator = typeof logic.config === "function" ? creatorOf(logic) : undefined;
  if (creator === "fromPromise") return "promise";
  const what = creator === undefined ? "custom logic with a start function" : `a ${creator} actor`;
  return {
    problem: `${what}, which is not supported because it keeps its state in a running process; use fromPromise, a child machine or a delayed transition`,
  };
}

function creatorOf(logic: AnyActorLogic): string | undefined {
  const data = {};
  const snapshotAfter = (type: string) => logic.transition({ status: "active" }, { type, data }, { self: {} } as never);
  try {
    if (snapshotAfter("xstate.promise.resolve").output === data) return "fromPromise";
    if (snapshotAfter("xstate.observable.next").context === data) return "fromObservable";
    return snapshotAfter("xstate.observable.complete").status === "done" ? "fromEventObservable" : undefined;
  } catch {
    // A callback actor cannot receive events before it has started.
    return "fromCallback";
  }
}
