import type { Model } from "@quorate/linearizability";
import { type Program, type Value, callFunction, copyValue, isFunctionValue, valueKey } from "../language/index.ts";
import { type Operation, tryCopyData } from "../world/index.ts";
import { labels } from "./labels.ts";

/**
 * An operation, by its index in the world, or the end-of-history marker, which only observes the preceding operations.
 */
export type Input =
  { readonly kind: "operation"; readonly index: number; readonly operation: Operation } | { readonly kind: "end" };

export interface Output {
  readonly result: Value;
}

/** An operation's linearization point: a time between its call and its return. */
export interface LinearizationPoint {
  readonly index: number;
  readonly at: number;
}

/** A state of the machine, and the operations that led to it, the last one first. */
interface State {
  readonly value: Value;
  readonly last: Path | undefined;
}

interface Path extends LinearizationPoint {
  readonly before: Path | undefined;
}

/** The sequential specification of the state machine, as a model for the checker. */
export class SequentialModel {
  readonly #program: Program;
  #last: Path | undefined;
  /** The first error from applying an action to a state. A failed action has no effect. */
  problem: string | undefined;

  constructor(program: Program) {
    this.#program = program;
  }

  model(): Model<State, Input, Output> {
    return {
      name: "machine",
      initial: { value: undefined, last: undefined },
      stateKey: ({ value }) => valueKey(value),
      step: (state, input, output) => this.#step(state, input, output),
    };
  }

  /** The linearization of the last history that was found to be linearizable. */
  linearization(): readonly LinearizationPoint[] {
    const linearization: LinearizationPoint[] = [];
    for (let path = this.#last; path !== undefined; path = path.before) linearization.push(path);
    return linearization.toReversed();
  }

  #step(state: State, input: Input, output: Output | undefined): readonly State[] {
    if (input.kind === "end") {
      this.#last = state.last;
      return [state];
    }
    const { index, operation } = input;
    const after = this.#applyOperation(operation, state.value);
    if (after === undefined) return [];
    if (output !== undefined && valueKey(after.value) !== valueKey(output.result)) return [];
    const at = Math.max(operation.called, state.last?.at ?? 0);
    return [{ value: after.value, last: { index, at, before: state.last } }];
  }

  #applyOperation({ action, actionValue, message }: Operation, value: Value): { readonly value: Value } | undefined {
    if (!isFunctionValue(actionValue)) {
      this.problem ??= labels.undecided.noFunction(action);
      return undefined;
    }
    // Actions must be pure. Copying prevents an impure one from changing the results of other operations.
    const ended = callFunction(this.#program, actionValue, [copyValue(value), copyValue(message)]);
    const after =
      ended.kind === "returned" ? tryCopyData(ended.value) : { kind: "problem" as const, message: ended.message };
    if (after.kind === "data") return after;
    this.problem ??= labels.undecided.failed(action, after.message);
    return undefined;
  }
}
