import { formatValue } from "./text.ts";

/** The sequential specification of one object. All its functions must be pure. */
export interface Model<State, Input, Output> {
  /** The kind of object, such as "register", for use in reports. */
  readonly name: string;
  /** The object's initial state. */
  readonly initial: State;
  /**
   * Returns the states that can follow `state` if an operation with `input` returns `output`, or none if that output is
   * impossible. An undefined `output` is unknown, and matches any output. Returning several states makes the model
   * nondeterministic.
   */
  readonly step: (state: State, input: Input, output: Output | undefined) => readonly State[];
  /**
   * Returns a memoization key for a state. Equal keys must imply equal states; different keys for equal states only
   * slow the search.
   */
  readonly stateKey: (state: State) => string | number;
  /**
   * Returns whether an operation never changes the state, which speeds up the search. `output` is undefined if it is
   * unknown. Default: no operation is read-only.
   */
  readonly isReadOnly?: (input: Input, output: Output | undefined) => boolean;
  /**
   * Validates an operation. Returns an error message, which the check throws as a TypeError, or undefined if the
   * operation is valid. Default: all operations are valid.
   */
  readonly problem?: (input: unknown, output: unknown) => string | undefined;
  /** Formats an operation for reports and timelines. Default: JSON. */
  readonly describeOperation?: (input: Input, output: Output | undefined) => string;
  /** Formats a state for reports and timelines. Default: JSON. */
  readonly describeState?: (state: State) => string;
}

/** Formats an operation as one line. */
export function formatOperation<Input, Output>(
  model: Pick<Model<unknown, Input, Output>, "describeOperation">,
  input: Input,
  output: Output | undefined,
): string {
  if (model.describeOperation !== undefined) return model.describeOperation(input, output);
  return `${formatValue(input)} → ${output === undefined ? "?" : formatValue(output)}`;
}

/** Formats a state as one line. */
export function formatState<State>(model: Pick<Model<State, unknown, unknown>, "describeState">, state: State): string {
  return model.describeState === undefined ? formatValue(state) : model.describeState(state);
}
