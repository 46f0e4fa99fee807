import { createRandom } from "@quorate/primitives";
import type { Choice } from "./system/choice.ts";
import type { SearchState, SearchSystem } from "./system/system.ts";

/** The maximum length of a random walk. */
const choicesMax = 60;

/** A random run that ends in a violation or failure. */
export interface Counterexample {
  readonly reason: string;
  readonly choices: readonly Choice[];
}

/**
 * Repeats random walks from the start until one finds a problem or `isOver`, checked before each walk, returns true.
 * The walks are deterministic, and reach depths that breadth-first search cannot.
 */
export function searchByRandomWalks(system: SearchSystem, isOver: () => boolean): Counterexample | undefined {
  const random = seededRandom(1);
  while (!isOver()) {
    const labels: (string | (() => string))[] = [];
    let state = system.initial[0] as SearchState;
    for (let reason: string | undefined; labels.length < choicesMax;) {
      const next: { readonly state: SearchState; readonly label: string | (() => string); readonly broken?: string }[] =
        [];
      system.expand(state, (after, label, broken) => next.push({ state: after, label, ...(broken && { broken }) }));
      const withResponse = next.filter((each) => !system.followsSilentStep(each.state));
      const candidates = withResponse.length > 0 && random(8) > 0 ? withResponse : next;
      const taken = candidates[random(candidates.length)];
      if (taken === undefined) break;
      labels.push(taken.label);
      state = taken.state;
      reason = taken.broken ?? system.invariant(state);
      if (reason === undefined) continue;
      return {
        reason,
        choices: labels.map((label) => system.decodeChoice(typeof label === "string" ? label : label())),
      };
    }
  }
  return undefined;
}

/** A seeded generator of integers below a bound. */
export function seededRandom(seed: number): (bound: number) => number {
  const random = createRandom(seed);
  return (bound) => Math.floor(random() * bound);
}
