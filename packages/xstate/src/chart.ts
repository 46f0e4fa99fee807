import type { AnyActorLogic, AnyStateMachine, AnyStateNode } from "xstate";
import { type Reaction, hash, fingerprintTransitions, normalizeSource } from "./identity.ts";
import { kindOf, unsupportedError } from "./unsupported.ts";

/** A custom action's implementation. */
export type ActionFunction = (args: object, params: unknown) => unknown;

/** Actor logic that a machine can invoke or spawn. */
export type Source = {
  /** The name that is stored with a running child. */
  readonly name: string;
  /** The name by which XState finds the logic. */
  readonly reference: string;
  readonly logic: AnyActorLogic;
} & (
  | { readonly kind: "machine"; readonly chart: Chart }
  | { readonly kind: "promise"; readonly effectType: string }
  | { readonly kind: "reducer" }
  | { readonly kind: "unsupported"; readonly problem: string }
);

/** An entry of a state's `after`. */
export interface Delay extends Reaction {
  readonly node: AnyStateNode;
  readonly delay: string;
  /** The type of its event, which is also the id of its timer. */
  readonly type: string;
}

/** An entry of a state's `invoke`. */
export interface Invoke extends Reaction {
  readonly node: AnyStateNode;
  readonly id: string;
  readonly source: Source;
  /** The names of the logic of all the state's invokes. */
  readonly siblings: readonly string[];
  /** Identifies inline logic. */
  readonly code: string | undefined;
  readonly systemId: string | undefined;
  readonly syncSnapshot: boolean;
}

const typeLengthMax = 128;

/**
 * Names the actors and actions of a machine, so that a node and a worker in different processes agree on them. A name
 * depends only on the function's position in the definition. `InlineCode` verifies the names that an edit could
 * reassign to other code.
 */
export class Chart {
  readonly machine: AnyStateMachine;
  readonly nodes: readonly AnyStateNode[];
  readonly sources: Source[] = [];
  /** The custom actions, by effect type. */
  readonly actions: Map<string, ActionFunction> = new Map();
  /** The promise actors and actions whose effect type contains an index. */
  readonly inline: Map<string, { readonly kind: "promise" | "action"; readonly code: unknown }> = new Map();
  readonly delays: readonly Delay[];
  readonly #invoked: Invoke[] = [];
  readonly #actionTypes = new Map<unknown, string>();
  readonly #prefix: string;
  readonly #parent: Chart | undefined;

  /** `prefix` and `parent` are given for the machine of a child. */
  constructor(machine: AnyStateMachine, prefix = "", parent?: Chart) {
    this.machine = machine;
    this.nodes = [...walkStates(machine.root)];
    this.delays = this.nodes.flatMap(delaysOf);
    this.#prefix = prefix;
    this.#parent = parent;
    const { actors, actions } = machine.implementations;
    for (const [name, logic] of Object.entries(actors)) this.#addSource(name, name, logic as AnyActorLogic);
    for (const [name, action] of Object.entries(actions)) if (isCustomAction(action)) this.#addAction(name, action);
    for (const node of this.nodes) {
      this.#addInvokedActors(node);
      for (const [place, listed] of actionLists(node)) {
        // Only inline functions are counted, so that adding any other kind of action does not change their names.
        for (const [index, action] of listed.filter(isCustomAction).entries()) {
          this.#addAction(`${node.id}:${place}:${index}`, action, true);
        }
      }
    }
  }

  /** Whether any state invokes an actor. */
  get invokes(): boolean {
    return this.nodes.some((node) => node.invoke.length > 0);
  }

  /** This chart and those of all machines that it can start. */
  reachableCharts(found: Set<Chart> = new Set()): ReadonlySet<Chart> {
    found.add(this);
    for (const source of this.sources)
      if (source.kind === "machine" && !found.has(source.chart)) source.chart.reachableCharts(found);
    return found;
  }

  /** The invokes of these states, by the id of their actor. */
  invokesOfStates(active: readonly AnyStateNode[]): ReadonlyMap<string, Invoke> {
    return new Map(this.#invoked.filter(({ node }) => active.includes(node)).map((invoke) => [invoke.id, invoke]));
  }

  /** Whether any state has a transition for this type of event, or one with a wildcard. */
  handlesEvent(type: string): boolean {
    const matches = (key: string): boolean => key === type || (key.endsWith("*") && type.startsWith(key.slice(0, -2)));
    return this.nodes.some(({ transitions }) => [...transitions.keys()].some(matches));
  }

  /** The active states of a stored snapshot. Throws if the machine lacks one of them. */
  activeStatesOf(snapshot: object): readonly AnyStateNode[] {
    return this.machine.resolveState({ value: (snapshot as { readonly value: never }).value, context: {} })._nodes;
  }

  /**
   * Returns this chart and those that its definition starts. Throws a TypeError if one of them starts anything
   * unsupported.
   */
  checkSupported(checked: Set<Chart> = new Set()): ReadonlySet<Chart> {
    checked.add(this);
    for (const node of this.nodes) {
      const listed = actionLists(node).flatMap(([, actions]) => actions);
      const spawned = listed.map((action) => this.resolveAction(action)).filter(isSpawnChild);
      for (const { src } of [...node.invoke, ...spawned]) {
        const source = this.findActorLogic(src, node.id);
        if (source.kind === "machine" && !checked.has(source.chart)) source.chart.checkSupported(checked);
      }
    }
    return checked;
  }

  /** Finds logic by XState's name for it or by identity. Throws a TypeError, naming `where`, unless it is durable. */
  findActorLogic(src: unknown, where: string = this.machine.id): Source {
    const source = this.sources.find(({ reference, logic }) => src === reference || src === logic);
    if (source?.kind === "unsupported") throw unsupportedError(`${where} starts ${source.problem}`);
    if (source !== undefined) return source;
    if (typeof src === "string") {
      throw unsupportedError(`${where} starts the actor ${JSON.stringify(src)}, which has no implementation`);
    }
    const kind = kindOf(src as AnyActorLogic);
    if (typeof kind === "object") throw unsupportedError(`${where} starts ${kind.problem}`);
    throw unsupportedError(
      `${where} spawns inline logic, which cannot be found again after a restart; add it to setup({ actors }) or machine.provide({ actors })`,
    );
  }

  /** The effect type of an action that XState chose, or undefined for a function that was created at run time. */
  actionType(name: string, action: unknown): string | undefined {
    const isNamed = this.machine.implementations.actions[name] === action;
    return isNamed ? this.namedActionType(name) : this.#actionTypes.get(action);
  }

  /** The effect type of a named action. */
  namedActionType(name: string): string {
    return this.#effectType(`action:${name}`);
  }

  /** The implementation of an action in the definition, if it has one. */
  resolveAction(action: unknown): unknown {
    if (typeof action === "function") return action;
    const name = typeof action === "string" ? action : (action as { type: string })?.type;
    return this.machine.implementations.actions[name];
  }

  #addInvokedActors(node: AnyStateNode): void {
    const configs = [node.config.invoke ?? []].flat() as { readonly id?: string; readonly src: unknown }[];
    for (const [index, { id = index, src }] of configs.entries()) {
      if (typeof src === "string") continue;
      this.#addSource(`${node.id}:invoke:${id}`, node.invoke[index]?.src as string, src as AnyActorLogic);
    }
    const sources = node.invoke.map(({ src }) => this.sources.find(({ reference }) => reference === src));
    const siblings = sources.flatMap((source) => source?.name ?? []);
    for (const [index, { id, systemId, input, onSnapshot }] of node.invoke.entries()) {
      const source = sources[index];
      if (source === undefined) continue;
      const events = ["done.actor", "error.actor", "snapshot"].map((kind) => `xstate.${kind}.${id}`);
      const transitions = events.flatMap((type) => node.transitions.get(type) ?? []);
      const machine = source.kind === "machine" ? source.chart.machine : undefined;
      const reaction = fingerprintTransitions(transitions, [input, Object.keys(machine?.states ?? {})]);
      const code =
        source.name === source.reference ? undefined : hash(machine?.id ?? normalizeSource(source.logic.config));
      this.#invoked.push({
        node,
        id,
        source,
        siblings,
        code,
        systemId,
        syncSnapshot: !!onSnapshot,
        ...reaction,
      });
    }
  }

  #addSource(name: string, reference: string, logic: AnyActorLogic | undefined): void {
    if (logic === undefined) return;
    const [kind, named] = [kindOf(logic), { name, reference, logic }];
    if (typeof kind === "object") this.sources.push({ ...named, kind: "unsupported", problem: kind.problem });
    else if (kind === "promise") {
      const effectType = this.#effectType(name);
      this.sources.push({ ...named, kind, effectType });
      if (hasInvokeIndex(`${this.#prefix}${name}`)) this.inline.set(effectType, { kind, code: logic.config });
    } else if (kind === "reducer") this.sources.push({ ...named, kind });
    else {
      const chart =
        this.#findEnclosingChart(logic) ?? new Chart(logic as AnyStateMachine, `${this.#prefix}${name}>`, this);
      this.sources.push({ ...named, kind, chart });
    }
  }

  /**
   * Finds this chart or an ancestor whose machine is `logic`, because a machine may start itself or one of its
   * ancestors.
   */
  #findEnclosingChart(logic: AnyActorLogic): Chart | undefined {
    if (this.machine === logic) return this;
    return this.#parent === undefined ? undefined : this.#parent.#findEnclosingChart(logic);
  }

  #addAction(name: string, action: ActionFunction, isInline = false): void {
    const type = this.#effectType(`action:${name}`);
    this.actions.set(type, action);
    if (isInline || hasInvokeIndex(this.#prefix)) this.inline.set(type, { kind: "action", code: action });
    if (!this.#actionTypes.has(action)) this.#actionTypes.set(action, type);
  }

  /** XState allows any name, but an effect type is short and printable and has no slash. */
  #effectType(name: string): string {
    const type = `${this.#prefix}${name}`.replaceAll(
      /[/%\p{C}\p{Zl}\p{Zp}]|^\s|\s$/gu,
      (character) => `%${character.codePointAt(0)?.toString(16).padStart(2, "0")}`,
    );
    if (type.length <= typeLengthMax) return type;
    return `${hash(type)}~${type.slice(10 - typeLengthMax).replace(/^\p{Cs}/u, "")}`;
  }
}

/** XState's built-in actions, such as `assign`, are functions with a `resolve` property. */
function isCustomAction(action: unknown): action is ActionFunction {
  return typeof action === "function" && !("resolve" in action);
}

function isSpawnChild(action: unknown): action is { readonly src: unknown } {
  return typeof action === "function" && "type" in action && action.type === "xstate.spawnChild";
}

function hasInvokeIndex(name: string): boolean {
  return /:invoke:\d+(>|$)/.test(name);
}

function delaysOf(node: AnyStateNode): Delay[] {
  return Object.keys(node.config.after ?? {}).map((key) => {
    const delay = Number.isNaN(Number(key)) ? key : String(Number(key));
    const type = `xstate.after.${delay}.${node.id}`;
    return { node, delay, type, ...fingerprintTransitions(node.transitions.get(type) ?? []) };
  });
}

/** The action lists of a state, each with its location, such as `entry` or `on.EVENT`. */
export function actionLists(node: AnyStateNode): (readonly [place: string, actions: readonly unknown[]])[] {
  const actionsOf = (transitions: readonly { readonly actions: readonly unknown[] }[]) =>
    transitions.flatMap(({ actions }) => actions);
  return [
    ["entry", node.entry],
    ["exit", node.exit],
    ["initial", node.initial.actions],
    ["always", actionsOf(node.always ?? [])],
    ...[...node.transitions].map(([event, transitions]) => [`on.${event}`, actionsOf(transitions)] as const),
  ];
}

function* walkStates(node: AnyStateNode): Generator<AnyStateNode> {
  yield node;
  for (const child of Object.values(node.states)) yield* walkStates(child);
}
