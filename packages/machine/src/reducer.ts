import { checkOptions } from "@quorate/primitives";
import { type MachineDefinition, type MachineOptions, type TransitionStep, defineMachine } from "./machine.ts";
import type { StandardSchema } from "./schema.ts";
import { typed } from "./typed.ts";

/** A Redux reducer. */
type Reducer<State, Action> = (state: State | undefined, action: Action) => State;

/** The machine that {@link fromReducer} returns. Its only transition, `dispatch`, returns the new state. */
export type FromReducer<State, Action> = MachineDefinition<
  State,
  {
    readonly dispatch: {
      readonly input: StandardSchema<Action, Action>;
      readonly apply: (state: State, action: Action) => TransitionStep<State> & { readonly output: State };
    };
  }
>;

/** Options for {@link fromReducer}. */
export interface FromReducerOptions<State>
  extends Pick<MachineOptions<State, unknown, unknown>, "version" | "migrate" | "history"> {
  /** The machine's name. Default: "reducer". */
  readonly name?: string;
}

/**
 * Adapts a Redux reducer, or the reducer of a Redux Toolkit slice, to a machine. `initial` defaults to the reducer's
 * own initial state. The state must be JSON.
 */
export function fromReducer<State, Action extends { readonly type: string }>(
  reducer: Reducer<State, Action>,
  initial: State = reducer(undefined, { type: "@@quorate/INIT" } as Action),
  options: FromReducerOptions<State> = {},
): FromReducer<State, Action> {
  checkOptions(options, { name: true, version: true, migrate: true, history: true });
  const { name = "reducer", version, migrate, history } = options;
  const apply = (before: State, action: Action) => {
    const state = reducer(before, action);
    return { state, output: state };
  };
  return defineMachine({
    ...(version === undefined ? {} : { version }),
    ...(migrate === undefined ? {} : { migrate }),
    name,
    initial,
    history,
    transitions: { dispatch: { input: typed<Action>("action"), apply } },
  });
}
