import type { AnyActorLogic, AnyStateMachine, AnyStateNode } from "xstate";
import { checkReturnable, kindOf, unsupported } from "./unsupported.ts";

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

const typeLengthMax = 128;

/**
 * Names the actors and actions of a machine, so that a node and a worker in different processes agree on them. A name
 * depends only on the function's place in the definition: its source text and `name` differ between build tools.
 */
export class Chart {
  readonly machine: AnyStateMachine;
  readonly nodes: readonly AnyStateNode[];
  readonly sources: Source[] = [];
  /** The custom actions, by effect type. */
  readonly actions: Map<string, ActionFunction> = new Map();
  readonly #actionTypes = new Map<unknown, string>();
  readonly #prefix: string;
  readonly #parent: Chart | undefined;

  /** `prefix` and `parent` are given for the machine of a child. */
  constructor(machine: AnyStateMachine, prefix = "", parent?: Chart) {
    this.machine = machine;
    this.nodes = [...nodesFrom(machine.root)];
    this.#prefix = prefix;
    this.#parent = parent;
    const { actors, actions } = machine.implementations;
    for (const [name, logic] of Object.entries(actors)) this.#addSource(name, name, logic as AnyActorLogic);
    for (const [name, action] of Object.entries(actions)) if (isCustom(action)) this.#addAction(name, action);
    for (const node of this.nodes) {
      this.#addInvoked(node);
      for (const [place, listed] of actionLists(node)) {
        // Only inline functions are counted, so that adding any other action renames none.
        for (const [index, action] of listed.filter(isCustom).entries()) {
          this.#addAction(`${node.id}:${place}:${index}`, action);
        }
      }
    }
  }

  /** Whether any state invokes an actor. */
  get invokes(): boolean {
    return this.nodes.some((node) => node.invoke.length > 0);
  }

  /** This chart and those of all machines that it can start. */
  all(found: Set<Chart> = new Set()): ReadonlySet<Chart> {
    found.add(this);
    for (const source of this.sources)
      if (source.kind === "machine" && !found.has(source.chart)) source.chart.all(found);
    return found;
  }

  /** Throws a TypeError for anything unsupported that is visible in the definition, or in that of a child it starts. */
  check(returnsActions: boolean, checked: Set<Chart> = new Set()): void {
    if (checked.has(this)) return;
    checked.add(this);
    for (const node of this.nodes) {
      const listed = actionLists(node).flatMap(([, actions]) => actions);
      if (returnsActions) for (const action of listed.filter(isCustom)) checkReturnable(action.name, node.id);
      const spawned = listed.map((action) => this.#resolved(action)).filter(isSpawnChild);
      for (const { src } of [...node.invoke, ...spawned]) {
        const source = this.source(src, node.id);
        if (source.kind === "machine") source.chart.check(returnsActions, checked);
      }
    }
  }

  /** Finds logic by XState's name for it or by identity. Throws a TypeError, naming `where`, unless it is durable. */
  source(src: unknown, where: string): Source {
    const source = this.sources.find(({ reference, logic }) => src === reference || src === logic);
    if (source?.kind === "unsupported") throw unsupported(`${where} starts ${source.problem}`);
    if (source !== undefined) return source;
    if (typeof src === "string") {
      throw unsupported(`${where} starts the actor ${JSON.stringify(src)}, which has no implementation`);
    }
    const kind = kindOf(src as AnyActorLogic);
    if (typeof kind === "object") throw unsupported(`${where} starts ${kind.problem}`);
    throw unsupported(
      `${where} spawns inline logic, which cannot be found again after a restart; add it to setup({ actors }) or machine.provide({ actors })`,
    );
  }

  /** The effect type of an action that XState chose, or undefined for a function that was created at run time. */
  actionType(name: string, action: unknown): string | undefined {
    const isNamed = this.machine.implementations.actions[name] === action;
    return isNamed ? this.#effectType(`action:${name}`) : this.#actionTypes.get(action);
  }

  #resolved(action: unknown): unknown {
    if (typeof action === "function") return action;
    return this.machine.implementations.actions[
      typeof action === "string" ? action : (action as { type: string })?.type
    ];
  }

  #addInvoked(node: AnyStateNode): void {
    const configs = [node.config.invoke ?? []].flat() as { readonly id?: string; readonly src: unknown }[];
    for (const [index, { id = index, src }] of configs.entries()) {
      if (typeof src === "string") continue;
      this.#addSource(`${node.id}:invoke:${id}`, node.invoke[index]?.src as string, src as AnyActorLogic);
    }
  }

  #addSource(name: string, reference: string, logic: AnyActorLogic | undefined): void {
    if (logic === undefined) return;
    const [kind, named] = [kindOf(logic), { name, reference, logic }];
    if (typeof kind === "object") this.sources.push({ ...named, kind: "unsupported", problem: kind.problem });
    else if (kind === "promise") this.sources.push({ ...named, kind, effectType: this.#effectType(name) });
    else if (kind === "reducer") this.sources.push({ ...named, kind });
    else {
      const chart = this.#enclosing(logic) ?? new Chart(logic as AnyStateMachine, `${this.#prefix}${name}>`, this);
      this.sources.push({ ...named, kind, chart });
    }
  }

  /** A machine may start itself or one of its ancestors. */
  #enclosing(logic: AnyActorLogic): Chart | undefined {
    if (this.machine === logic) return this;
    return this.#parent === undefined ? undefined : this.#parent.#enclosing(logic);
  }

  #addAction(name: string, action: ActionFunction): void {
    const type = this.#effectType(`action:${name}`);
    this.actions.set(type, action);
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
function isCustom(action: unknown): action is ActionFunction {
  return typeof action === "function" && !("resolve" in action);
}

function isSpawnChild(action: unknown): action is { readonly src: unknown } {
  return typeof action === "function" && "type" in action && action.type === "xstate.spawnChild";
}

function actionLists(node: AnyStateNode): (readonly [place: string, actions: readonly unknown[]])[] {
  const of = (transitions: readonly { readonly actions: readonly unknown[] }[]) =>
    transitions.flatMap(({ actions }) => actions);
  return [
    ["entry", node.entry],
    ["exit", node.exit],
    ["initial", node.initial.actions],
    ["always", of(node.always ?? [])],
    ...[...node.transitions].map(([event, transitions]) => [`on.${event}`, of(transitions)] as const),
  ];
}

function* nodesFrom(node: AnyStateNode): Generator<AnyStateNode> {
  yield node;
  for (const child of Object.values(node.states)) yield* nodesFrom(child);
}

/** FNV-1a, as eight hexadecimal digits. */
function hash(text: string): string {
  let value = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) value = Math.imul(value ^ text.charCodeAt(index), 0x01000193);
  return (value >>> 0).toString(16).padStart(8, "0");
}
