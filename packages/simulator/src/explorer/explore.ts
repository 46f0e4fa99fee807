import { checkOptions } from "@quorate/primitives";
import { assert } from "@quorate/synod";
import { StateTable } from "./state-table.ts";
import type { Label, System } from "./system.ts";

export interface Bounds {
  /** The maximum number of distinct states to explore. */
  readonly statesMax: number;
  /** The maximum number of steps from an initial state. */
  readonly depthMax: number;
  /** Called after each depth with the number of states and transitions so far. */
  readonly onDepth?: (depth: number, states: number, transitions: number) => void;
}

/** A shortest path from an initial state to a violation, with one label per step. */
export interface CounterExample {
  readonly reason: string;
  readonly steps: readonly string[];
}

export interface Exploration {
  /** Distinct states, up to the system's symmetry. */
  readonly states: number;
  readonly transitions: number;
  /** The number of steps from an initial state to the deepest expanded state. */
  readonly depth: number;
  /** Why the exploration ended. `fixpoint` means that every reachable state was visited. */
  readonly ended: "fixpoint" | "states" | "depth" | "violation";
  readonly violation: CounterExample | undefined;
}

/**
 * Explores a system breadth-first until all reachable states are visited, a bound is reached or an invariant is
 * violated. The counterexample is therefore a shortest one. Throws a TypeError if a bound is not a positive integer.
 */
export function explore<State>(system: System<State>, bounds: Bounds): Exploration {
  checkOptions(bounds, { statesMax: true, depthMax: true, onDepth: true });
  checkBounds(bounds);
  return new Search(system, bounds).run();
}

function checkBounds(bounds: Partial<Bounds> | undefined): void {
  for (const name of ["statesMax", "depthMax"] as const) {
    const value = bounds?.[name];
    if (Number.isSafeInteger(value) && Number(value) >= 1) continue;
    throw new TypeError(
      `${name} must be a positive integer, got ${value}; for example, pass { statesMax: 1_000_000, depthMax: 1_000 }`,
    );
  }
}

class Search<State> {
  readonly #system: System<State>;
  readonly #bounds: Bounds;
  readonly #table = new StateTable();
  /** For each state, the parent and the transition through which it was first reached. */
  readonly #parents = new Int32List();
  readonly #positions = new Int32List();
  /** Transitions as pairs of state numbers, kept only to find states that cannot reach a goal. */
  readonly #edges: Int32List | undefined;
  readonly #goals: boolean[] = [];
  #next: State[] = [];
  #transitions = 0;
  #depth = 0;
  #violation: CounterExample | undefined;

  constructor(system: System<State>, bounds: Bounds) {
    this.#system = system;
    this.#bounds = bounds;
    this.#edges = system.isGoal === undefined ? undefined : new Int32List();
  }

  run(): Exploration {
    for (const [index, state] of this.#system.initial.entries()) this.#visit(state, -1, index);
    let first = 0;
    while (this.#violation === undefined && this.#next.length > 0) {
      if (this.#table.size >= this.#bounds.statesMax) return this.#buildResult("states");
      if (this.#depth >= this.#bounds.depthMax) return this.#buildResult("depth");
      const states = this.#next;
      this.#next = [];
      if (!this.#expandAll(states, first)) return this.#buildResult("states");
      first += states.length;
      if (this.#next.length > 0) this.#depth++;
      this.#bounds.onDepth?.(this.#depth, this.#table.size, this.#transitions);
    }
    if (this.#violation === undefined) this.#findDeadEnd();
    return this.#buildResult(this.#violation === undefined ? "fixpoint" : "violation");
  }

  /** Returns false if the state limit was reached. */
  #expandAll(states: readonly State[], first: number): boolean {
    const { expand } = this.#system;
    for (const [index, state] of states.entries()) {
      const number = first + index;
      let position = 0;
      expand(state, (next, _label, broken) => {
        this.#transitions++;
        if (this.#violation === undefined) this.#visit(next, number, position, broken);
        position++;
      });
      if (this.#violation !== undefined) return true;
      if (this.#table.size >= this.#bounds.statesMax) return false;
    }
    return true;
  }

  #visit(state: State, parent: number, position: number, broken?: string): void {
    const found = this.#table.findOrAdd(this.#system.key(state));
    const number = found < 0 ? this.#table.size - 1 : found;
    if (parent >= 0) this.#edges?.push(parent, number);
    // An invalid transition is a violation even if its target state was already reached another way.
    const reason = broken ?? (found < 0 ? this.#system.invariant(state) : undefined);
    if (reason !== undefined) this.#violation = { reason, steps: this.#buildPathLabels(parent, position) };
    if (found >= 0) return;
    this.#parents.push(parent);
    this.#positions.push(position);
    if (this.#edges !== undefined) this.#goals.push(this.#system.isGoal?.(state) === true);
    this.#next.push(state);
  }

  /** Returns the step labels from an initial state to `parent`, followed by that of its transition at `position`. */
  #buildPathLabels(parent: number, position: number): readonly string[] {
    const path: number[] = [];
    let [number, at] = [parent, position];
    while (number >= 0) {
      path.push(at);
      [number, at] = [this.#parents.at(number), this.#positions.at(number)];
    }
    const { initial, expand } = this.#system;
    let state = initial[at];
    const steps: string[] = [];
    for (const wanted of path.toReversed()) {
      assert(state !== undefined, "a counterexample must start at an initial state");
      const successors: { next: State; label: Label }[] = [];
      expand(state, (next, label) => void successors.push({ next, label }));
      const taken = successors[wanted];
      assert(taken !== undefined, "a system must emit the same successors each time a state is expanded");
      steps.push(typeof taken.label === "string" ? taken.label : taken.label());
      state = taken.next;
    }
    return steps;
  }

  /** Reports the first state that cannot reach a goal as a violation. */
  #findDeadEnd(): void {
    const edges = this.#edges;
    if (edges === undefined) return;
    const canReachGoal = statesReachingGoal(edges, this.#goals);
    const stuck = canReachGoal.indexOf(0);
    if (stuck < 0) return;
    const reason = "no goal state is reachable from this state";
    this.#violation = { reason, steps: this.#buildPathLabels(this.#parents.at(stuck), this.#positions.at(stuck)) };
  }

  #buildResult(ended: Exploration["ended"]): Exploration {
    const [states, transitions, depth] = [this.#table.size, this.#transitions, this.#depth];
    return { states, transitions, depth, ended, violation: this.#violation };
  }
}

/** Marks every state that can reach a goal, by propagating backward over the edges to a fixpoint. */
function statesReachingGoal(edges: Int32List, goals: readonly boolean[]): Uint8Array {
  const marks = Uint8Array.from(goals, (isGoal) => (isGoal ? 1 : 0));
  for (let isNew = true; isNew;) {
    isNew = false;
    for (let index = edges.length - 2; index >= 0; index -= 2) {
      const [from, to] = [edges.at(index), edges.at(index + 1)];
      if (marks[to] === 0 || marks[from] === 1) continue;
      marks[from] = 1;
      isNew = true;
    }
  }
  return marks;
}

/** A growable array of 32-bit integers outside the JavaScript heap. */
class Int32List {
  #values = new Int32Array(1 << 12);
  length = 0;

  push(...numbers: readonly number[]): void {
    if (this.length + numbers.length > this.#values.length) {
      const grown = new Int32Array(this.#values.length * 2);
      grown.set(this.#values);
      this.#values = grown;
    }
    for (const number of numbers) this.#values[this.length++] = number;
  }

  at(index: number): number {
    return this.#values[index] ?? 0;
  }
}
