import type { Configuration, Path } from "./configuration.ts";
import type { Model } from "../model.ts";

/** The point at which every order fails: the operation that cannot be linearized, and the search state there. */
export interface DeadEnd<State> {
  /** The index, in return order, of the operation that cannot be linearized. All earlier ones can. */
  readonly decision: number;
  /** The longest valid order that was found, counting only completed operations. */
  readonly path: Path<State> | undefined;
  /** Up to 16 states that the object could have had when the operation was tried. */
  readonly states: readonly State[];
}

const statesMax = 16;

/** Tracks the furthest point in the history that a search has reached. */
export class Furthest<State> {
  #decision = -1;
  #longest: Configuration<State> | undefined;
  #states: State[] = [];

  /** Records a partial linearization from which the search tried to place operation number `decision`. */
  record(decision: number, configuration: Configuration<State>): void {
    if (decision < this.#decision) return;
    if (decision > this.#decision) {
      this.#decision = decision;
      this.#longest = undefined;
      this.#states = [];
    }
    if (configuration.ahead.length > (this.#longest?.ahead.length ?? -1)) this.#longest = configuration;
    // Different configurations often share a state. The few that are kept are deduplicated for the report.
    if (this.#states.length < 64 * statesMax) this.#states.push(configuration.state);
  }

  /** Returns the result of a failed search. */
  toDeadEnd(model: Pick<Model<State, unknown, unknown>, "stateKey">): DeadEnd<State> {
    const states = new Map(this.#states.map((state) => [model.stateKey(state), state]));
    return {
      decision: this.#decision,
      path: this.#longest?.path,
      states: [...states.values()].slice(0, statesMax),
    };
  }
}
