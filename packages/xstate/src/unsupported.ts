import type { AnyStateMachine, AnyStateNode } from "xstate";

/** The parts of XState's executable action that the adapter reads. */
export interface Action {
  readonly type: string;
  readonly params?: unknown;
  readonly exec?: unknown;
}

/** JavaScript names an anonymous function after the property that holds it. XState calls the others "(anonymous)". */
const placeholders: ReadonlySet<string> = new Set(["", "(anonymous)", "entry", "exit", "actions"]);

/** The error for a feature that needs a running actor. */
export function unsupported(feature: string): TypeError {
  return new TypeError(
    `${feature} is not supported, because no actors run in a transition; use raise(), or do the work outside and send its result as an event`,
  );
}

/** Throws a TypeError for anything unsupported that is visible in the definition. */
export function checkMachine(machine: AnyStateMachine): void {
  for (const node of nodesFrom(machine.root)) {
    if (node.invoke.length > 0) {
      throw new TypeError(
        `${node.id} invokes an actor, which is not supported; do the work outside and send its result as an event`,
      );
    }
    const transitions = [node.initial, ...(node.always ?? []), ...[...node.transitions.values()].flat()];
    const actions: readonly unknown[] = [...node.entry, ...node.exit, ...transitions.flatMap(({ actions }) => actions)];
    if (actions.some(isNameless)) throw nameless(node.id);
  }
}

/** Throws a TypeError for an unsupported action that was chosen at run time, as by `enqueueActions`. */
export function checkAction(machine: AnyStateMachine, { type, exec }: Action): void {
  if (type.startsWith("xstate.spawn") || type.startsWith("xstate.sendTo")) throw unsupported(type);
  const isInline = exec !== undefined && exec !== machine.implementations.actions[type];
  if (isInline && placeholders.has(type)) throw nameless(machine.id);
}

/** XState's built-in actions, such as `assign`, are functions with a `resolve` property. */
function isNameless(action: unknown): boolean {
  return typeof action === "function" && !("resolve" in action) && placeholders.has(action.name);
}

function nameless(where: string): TypeError {
  return new TypeError(
    `${where} has an inline action without a name; actions are returned to the caller by name and not run, so write { type: "name" }`,
  );
}

/** Yields a state node and all its descendants. */
export function* nodesFrom(node: AnyStateNode): Generator<AnyStateNode> {
  yield node;
  for (const child of Object.values(node.states)) yield* nodesFrom(child);
}
