import type { AnyHandlers } from "@quorate/machine";
import type { AnyStateNode, AnyTransitionDefinition } from "xstate";
import { type Chart, actionLists } from "./chart.ts";
import { unsupportedError } from "./unsupported.ts";

// Finds the actions that nothing could execute: no caller receives them, and a worker has no code for them.

const listedMax = 10;

/** The error for such actions. */
export function unimplementedError(names: readonly string[]): TypeError {
  const rest = names.length > listedMax ? ` and ${names.length - listedMax} more` : "";
  return unsupportedError(
    `the actions ${names.slice(0, listedMax).join(", ")}${rest} follow a delay, an actor's result or a message, so they cannot be returned to a caller; implement them in setup({ actions }), and run client.work`,
  );
}

/** Throws a TypeError if the definitions show such an action. Those of messages and `enqueueActions` appear later. */
export function requireImplementations(charts: Iterable<Chart>): void {
  const names = new Set<string>();
  for (const chart of charts) {
    for (const [action, node] of actionsWithoutCaller(chart)) {
      if (chart.resolveAction(action) !== undefined) continue;
      names.add(`${JSON.stringify(nameOf(action))} in ${node.id}`);
    }
  }
  if (names.size > 0) throw unimplementedError([...names]);
}

/**
 * The handlers that a worker might be given for a named action, but that no effect would call. Each has the advice with
 * which `client.work` refuses it.
 */
export function findIdleHandlers(root: Chart, handlers: AnyHandlers): ReadonlyMap<string, string> {
  const idle = new Map<string, string>();
  for (const chart of root.reachableCharts()) {
    const listed = chart.nodes.flatMap((node) => actionLists(node).flatMap(([, actions]) => actions));
    const named = listed.filter((action) => typeof action !== "function").map(nameOf);
    for (const name of [...named, ...Object.keys(chart.machine.implementations.actions)]) {
      const type = chart.namedActionType(name);
      const advice = chart.actions.has(type)
        ? `name it ${JSON.stringify(type)} to replace the action`
        : `implement the action ${JSON.stringify(name)} in setup({ actions }) or machine.provide({ actions }), for the nodes too`;
      for (const key of [name, type]) if (!Object.hasOwn(handlers, key)) idle.set(key, advice);
    }
  }
  return idle;
}

function nameOf(action: unknown): string {
  return typeof action === "string" ? action : (action as { readonly type: string }).type;
}

/** The actions that can run after a delay or the result of an actor, with their states. */
function actionsWithoutCaller(chart: Chart): (readonly [unknown, AnyStateNode])[] {
  const all = chart.nodes.flatMap((node) => [...node.transitions.values()].flat());
  const transitionsHandling = (action: unknown, isDelayed: boolean): AnyTransitionDefinition[] => {
    const { type, event, delay } = (chart.resolveAction(action) ?? {}) as Readonly<Record<string, unknown>>;
    if (type !== "xstate.raise" || (delay !== undefined) !== isDelayed) return [];
    return all.filter(({ eventType }) => eventType === (event as { readonly type?: unknown }).type);
  };
  const everyAction = chart.nodes.flatMap((node) => actionLists(node).flatMap(([, actions]) => actions));
  const reached = new Set([
    ...all.filter(({ eventType }) => /^xstate\.(after|done\.actor|error\.actor)\./.test(eventType)),
    ...everyAction.flatMap((action) => transitionsHandling(action, true)),
  ]);
  const found: (readonly [unknown, AnyStateNode])[] = [];
  // Iterating over a Set also visits the entries added meanwhile.
  for (const { source, target = [], actions } of reached) {
    const entered = target.flatMap((node) => [...ancestorsNotContaining(node, source), ...statesEnteredWith(node)]);
    const exited = target.flatMap((node) =>
      contains(source, node) ? [] : [source, ...ancestorsNotContaining(source, node)],
    );
    const steps = [
      ...exited.flatMap((node) => node.exit.map((action) => [action, node] as const)),
      ...actions.map((action) => [action, source] as const),
      ...entered.flatMap((node) => node.entry.map((action) => [action, node] as const)),
    ];
    found.push(...steps);
    for (const next of steps.flatMap(([action]) => transitionsHandling(action, false))) reached.add(next);
    for (const next of entered.flatMap(({ always = [] }) => always)) reached.add(next);
  }
  return found;
}

function contains(outer: AnyStateNode, inner: AnyStateNode | undefined): boolean {
  return inner !== undefined && (inner === outer || contains(outer, inner.parent));
}

/** The ancestors of a state that do not contain another. */
function ancestorsNotContaining({ parent }: AnyStateNode, other: AnyStateNode): AnyStateNode[] {
  return parent === undefined || contains(parent, other) ? [] : [parent, ...ancestorsNotContaining(parent, other)];
}

function statesEnteredWith(node: AnyStateNode): AnyStateNode[] {
  const below = node.type === "parallel" ? Object.values(node.states) : node.initial.target;
  return [node, ...below.flatMap(statesEnteredWith)];
}
