import { type Bounds, type CounterExample, type Exploration, explore } from "./explore.ts";
import { Interner } from "./interner.ts";
import type { Emit } from "./system.ts";

export interface Step<State> {
  readonly next: State;
  readonly label: string;
  /** An actor that can always take a step eventually does (weak fairness). Faults have no actor. */
  readonly actor?: string;
  /** Whether the step completes an operation of its actor. */
  readonly completes?: boolean;
  readonly broken?: string | undefined;
}

/** A system whose states are JSON values in a normal form. */
export interface FairSystem<State> {
  readonly initial: State;
  readonly steps: (state: State) => Iterable<Step<State>>;
  /** The actors that must keep completing operations while they have steps. Waiting must therefore be a step. */
  readonly clients: readonly string[];
}

type Edge = Step<number>;
type Graph = readonly (readonly Edge[])[];

/** Explores a system, and at its fixpoint searches for a fair cycle in which some client completes nothing. */
export function exploreFairly<State>(system: FairSystem<State>, bounds: Bounds): Exploration {
  const states = new Interner<string>((json) => json);
  const intern = (state: State) => states.intern(JSON.stringify(state));
  const graph: Edge[][] = [];
  const expand = (from: number, emit: Emit<number>): void => {
    const steps = system.steps(JSON.parse(states.lookup(from)) as State);
    graph[from] = Array.from(steps, (step) => ({ ...step, next: intern(step.next) }));
    for (const { next, label, broken } of graph[from]) emit(next, label, broken);
  };
  const found = explore({ initial: [intern(system.initial)], expand, key: String, invariant: () => undefined }, bounds);
  if (found.ended !== "fixpoint") return found;
  for (const client of system.clients) {
    const violation = findStarvation(graph, client);
    if (violation !== undefined) return { ...found, ended: "violation", violation };
  }
  return found;
}

function findStarvation(graph: Graph, client: string): CounterExample | undefined {
  const canAct = (state: number, actor: string) => graph[state]?.some((edge) => edge.actor === actor) === true;
  const starving = graph.map((edges, state) =>
    canAct(state, client) ? edges.filter(({ actor, completes }) => actor !== client || completes !== true) : [],
  );
  for (const component of stronglyConnectedComponents(starving)) {
    const [start = 0] = component;
    const inner = [...component].flatMap((state) => starving[state] ?? []).filter(({ next }) => component.has(next));
    const actors = new Set(graph[start]?.flatMap(({ actor }) => actor ?? []));
    const turns = [...actors].map((actor) => inner.find((edge) => edge.actor === actor || !canAct(edge.next, actor)));
    if (inner.length === 0 || !turns.every((turn) => turn !== undefined)) continue;
    const cycle: Edge[] = [];
    for (const turn of turns)
      cycle.push(...shortestPath(starving, cycle.at(-1)?.next ?? start, (edge) => edge === turn));
    const end = cycle.at(-1)?.next ?? start;
    if (end !== start) cycle.push(...shortestPath(starving, end, ({ next }) => next === start));
    const prefix = start === 0 ? [] : shortestPath(graph, 0, ({ next }) => next === start);
    const reason = `${client} starves: the last ${cycle.length} steps can repeat forever`;
    return { reason, steps: [...prefix, ...cycle].map(({ label }) => label) };
  }
  return undefined;
}

/** Kosaraju's algorithm, without recursion, because paths are longer than the call stack allows. */
function* stronglyConnectedComponents(graph: Graph): Generator<ReadonlySet<number>> {
  const predecessors = graph.map((): number[] => []);
  const finished: number[] = [];
  const unassigned = new Set<number>();
  // A negative entry marks the end of a state's visit.
  const stack = [...graph.keys()].toReversed();
  for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
    if (state < 0) finished.push(~state);
    if (state < 0 || unassigned.has(state)) continue;
    unassigned.add(state);
    stack.push(~state);
    for (const { next } of graph[state] ?? []) {
      predecessors[next]?.push(state);
      stack.push(next);
    }
  }
  for (const root of finished.toReversed()) {
    if (!unassigned.delete(root)) continue;
    const component = new Set([root]);
    for (const state of component)
      for (const before of predecessors[state] ?? []) if (unassigned.delete(before)) component.add(before);
    yield component;
  }
}

function shortestPath(graph: Graph, from: number, isLast: (edge: Edge) => boolean): readonly Edge[] {
  const paths = new Map<number, readonly Edge[]>([[from, []]]);
  for (const [state, path] of paths)
    for (const edge of graph[state] ?? []) {
      if (isLast(edge)) return [...path, edge];
      if (!paths.has(edge.next)) paths.set(edge.next, [...path, edge]);
    }
  throw new Error("a step of a counterexample must be reachable");
}
