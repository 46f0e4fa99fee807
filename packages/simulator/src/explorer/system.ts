/** The description of a transition. A function is called only when the text is needed. */
export type Label = string | (() => string);

/** Receives one successor state. `broken` describes the violation if the transition itself is invalid. */
export type Emit<State> = (next: State, label: Label, broken?: string) => void;

/** Identifies a state up to symmetry. States with the same key are explored once. */
export type StateKey = string | ArrayLike<number>;

/**
 * A transition system over immutable states. All functions must be pure: a state must always emit the same successors
 * in the same order, because counterexamples are reconstructed from successor positions.
 */
export interface System<State> {
  readonly initial: readonly State[];
  readonly expand: (state: State, emit: Emit<State>) => void;
  readonly key: (state: State) => StateKey;
  /** Returns a description of the violation, or undefined if the state is valid. */
  readonly invariant: (state: State) => string | undefined;
  /** If set, a goal state must be reachable from every state. Checked only when the exploration reaches a fixpoint. */
  readonly isGoal?: (state: State) => boolean;
}

/**
 * Returns a system that starts in the state reached by following the step labels in `prefix`. Counterexamples start
 * there too. Throws an error listing the available steps if a label does not match.
 */
export function directed<State>(system: System<State>, prefix: readonly string[]): System<State> {
  let [state] = system.initial;
  for (const wanted of prefix) {
    if (state === undefined) throw new Error("a directed system must have an initial state");
    const found = new Map<string, State>();
    system.expand(state, (next, label) => found.set(typeof label === "string" ? label : label(), next));
    state = found.get(wanted);
    if (state === undefined)
      throw new Error(`step "${wanted}" is not available; available steps: ${[...found.keys()].join("; ")}`);
  }
  return { ...system, initial: state === undefined ? [] : [state] };
}
