import type { AnyStateNode, AnyTransitionDefinition } from "xstate";
import { type Chart, actionLists, isCustomAction } from "./chart.ts";
import type { Policy, SentAction } from "./work.ts";

// Reports the parts of a machine that never run. Release 0.2.0 accepted them, so they are not errors.

/** JavaScript names an anonymous function after the property that holds it. */
const placeholders: ReadonlySet<string> = new Set(["", "entry", "exit", "actions"]);
const listedMax = 10;
const logged = new Set<string>();

/** Logs at most one warning about a machine: at load if its definition shows a problem, or else when one occurs. */
export class Warnings {
  readonly #name: string;
  readonly #advice: string;
  #hasWarned = false;

  constructor(name: string, { runsActions }: Policy) {
    this.#name = name;
    this.#advice = runsActions
      ? "implement them in setup({ actions })"
      : 'implement them, pass { actions: "worker" } to fromXState and run client.work';
  }

  /** Inspects the charts that can run. `problems` are other findings to include. */
  check(charts: Iterable<Chart>, policy: Policy, problems: readonly string[]): void {
    const [inline, lost] = [new Set<string>(), new Set<string>()];
    for (const chart of charts) {
      for (const node of policy.runsActions ? [] : chart.nodes) {
        for (const [place, actions] of actionLists(node)) {
          if (actions.some((each) => isCustomAction(each) && placeholders.has(each.name)))
            inline.add(`${node.id} (${place})`);
        }
      }
      for (const [action, node] of actionsWithoutCaller(chart)) {
        const name = returnedActionName(chart, action, policy);
        if (name !== undefined) lost.add(`${JSON.stringify(name)} in ${node.id}`);
      }
    }
    const findings = [
      ...(inline.size === 0 ? [] : [`the inline actions in ${formatList(inline)} are not run`]),
      ...(lost.size === 0 ? [] : [describeLostActions(lost)]),
    ];
    const all = [
      ...problems,
      ...(findings.length === 0 ? [] : [`${findings.join(", and ")}; to run them, ${this.#advice}`]),
    ];
    if (all.length > 0) this.warn(all.join("; "));
  }

  /**
   * Warns about actions that nothing will execute, because they were returned by a transition without a caller.
   * `enqueueActions` can produce these at run time.
   */
  reportLostActions(actions: readonly SentAction[]): void {
    const names = new Set(actions.filter(({ type }) => type !== "xstate.emit").map(({ type }) => JSON.stringify(type)));
    if (names.size > 0) this.warn(`${describeLostActions(names)}; to run them, ${this.#advice}`);
  }

  warn(text: string): void {
    const message = `quorate: XState machine ${JSON.stringify(this.#name)}: ${text}`;
    // oxlint-disable-next-line no-console -- the only channel that nodes, embedded programs and workers all have
    if (!this.#hasWarned && !logged.has(message)) console.warn(message);
    if (!this.#hasWarned) logged.add(message);
    this.#hasWarned = true;
  }
}

function describeLostActions(names: ReadonlySet<string>): string {
  return `the actions ${formatList(names)} follow a delay or an actor's result, so they are neither run nor returned to a caller`;
}

function formatList(names: ReadonlySet<string>): string {
  const rest = names.size > listedMax ? ` and ${names.size - listedMax} more` : "";
  return `${[...names].slice(0, listedMax).join(", ")}${rest}`;
}

/** The name under which an action would be returned; undefined if it is run. */
function returnedActionName(chart: Chart, action: unknown, { runsActions }: Policy): string | undefined {
  const code = chart.resolveAction(action);
  const isLog = (code as { readonly type?: unknown } | undefined)?.type === "xstate.log";
  if (code !== undefined && (runsActions || !(isLog || isCustomAction(code)))) return undefined;
  if (typeof action === "string") return action;
  if (!isCustomAction(action)) return (action as { readonly type: string }).type;
  return placeholders.has(action.name) ? "(inline)" : action.name;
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
