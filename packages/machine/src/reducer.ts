import { checkOptions } from "./fields.ts";
import { type MachineDefinition, type MachineOptions, type TransitionStep, defineMachine } from "./machine.ts";
import type { StandardSchema } from "./schema.ts";
import { typed } from "./typed.ts";

/** A reducer as Redux has them. */
type Reducer<State, Action> = (state: State | undefined, action: Action) => State;

/** A machine whose only transition is `dispatch`, which answers the new state. */
export type FromReducer<State, Action> = MachineDefinition<
  State,
  {
    readonly dispatch: {
      readonly input: StandardSchema<Action, Action>;
      readonly apply: (state: State, action: Action) => TransitionStep<State> & { readonly output: State };
    };
  }
>;

export interface FromReducerOptions<State>
  extends Pick<MachineOptions<State, unknown, unknown>, "version" | "migrate"> {
  /** "reducer" unless given. */
  readonly name?: string;
}

/**
 * A reducer of Redux, or of a slice of Redux Toolkit, as a machine. Its state begins as `initial`, or as the reducer says, and
 * has to be JSON.
 */
export function fromReducer<State, Action extends { readonly type: string }>(
  reducer: Reducer<State, Action>,
  initial: State = reducer(undefined, { type: "@@quorate/INIT" } as Action),
  options: FromReducerOptions<State> = {},
): FromReducer<State, Action> {
  checkOptions(options, ["name", "version", "migrate"], "the options of fromReducer");
  const { name = "reducer", version, migrate } = options;
  const apply = (before: State, action: Action) => {
    const state = reducer(before, action);
    return { state, output: state };
  };
  return defineMachine({
    ...(version === undefined ? {} : { version }),
    ...(migrate === undefined ? {} : { migrate }),
    name,
    initial,
    transitions: { dispatch: { input: typed<Action>("action"), apply } },
  });
}
