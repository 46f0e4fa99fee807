import type { System } from "./system.ts";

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
