import { checkOptions } from "@quorate/primitives";
import type { Model } from "../model.ts";
import { isDeepEqual } from "../search/same-data.ts";
import { truncate, formatValue } from "../text.ts";
import { fieldsOf } from "./fields.ts";

/** A state machine defined by pure functions over JSON, such as the result of `defineMachine`. */
export interface MachineLike {
  /** The machine's name. */
  readonly name: string;
  /** The initial state. */
  readonly initial: unknown;
  /**
   * The transitions, by name. Each returns the next state and an output, which defaults to null. One that throws is
   * rejected and changes nothing.
   */
  readonly transitions: Readonly<
    Record<
      string,
      { readonly apply: (state: never, input: never) => { readonly state: unknown; readonly output?: unknown } }
    >
  >;
}

/** A call of a transition. */
export interface MachineInput {
  /** The transition's name. */
  readonly transition: string;
  /** The input that `apply` receives, after any validation. */
  readonly input?: unknown;
}

/** The result of a transition. All rejections are considered equal, whatever their message. */
export type MachineOutput =
  { readonly kind: "applied"; readonly output: unknown } | { readonly kind: "rejected"; readonly message?: string };

/** Options for {@link machineModel}. */
export interface MachineModelOptions {
  /** The transitions that never change the state. Listing them speeds up the search. */
  readonly readOnly?: readonly string[];
}

/**
 * Returns the model of a state machine. States are kept as JSON strings, so that a transition cannot mutate one that
 * the search still needs. The check throws a TypeError if the history calls an unknown transition.
 */
export function machineModel(
  machine: MachineLike,
  options: MachineModelOptions = {},
): Model<string, MachineInput, MachineOutput> {
  checkOptions(options, { readOnly: true });
  const { readOnly = [] } = options;
  return {
    name: machine.name,
    initial: JSON.stringify(machine.initial),
    step: (state, input, output) => {
      const result = applyTransition(machine, state, input);
      if (output !== undefined && !isSameOutput(result.output, output)) return [];
      return [result.state];
    },
    stateKey: (state) => state,
    problem: (input, output) => {
      const { transition } = fieldsOf(input);
      const isKnown = typeof transition === "string" && Object.hasOwn(machine.transitions, transition);
      if (!isKnown) return unknownTransitionMessage(machine, transition);
      const isValidOutput = output === undefined || ["applied", "rejected"].includes(String(fieldsOf(output)["kind"]));
      return isValidOutput
        ? undefined
        : `output.kind must be "applied" or "rejected", got the output ${formatValue(output)}`;
    },
    isReadOnly: ({ transition }, output) => output?.kind === "rejected" || readOnly.includes(transition),
    describeOperation: ({ transition, input }, output) => {
      const call = `${transition}(${input === undefined ? "" : formatValue(input)})`;
      if (output === undefined) return `${call} → ?`;
      return `${call} → ${output.kind === "applied" ? formatValue(output.output) : "rejected"}`;
    },
    describeState: truncate,
  };
}

interface TransitionResult {
  readonly state: string;
  readonly output: MachineOutput;
}

function applyTransition(machine: MachineLike, state: string, { transition, input }: MachineInput): TransitionResult {
  const found = Object.hasOwn(machine.transitions, transition) ? machine.transitions[transition] : undefined;
  if (found === undefined) throw new TypeError(unknownTransitionMessage(machine, transition));
  const apply = found.apply as (
    state: unknown,
    input: unknown,
  ) => { readonly state: unknown; readonly output?: unknown };
  try {
    const result = apply(JSON.parse(state), copyOf(input));
    return { state: JSON.stringify(result.state), output: { kind: "applied", output: copyOf(result.output ?? null) } };
  } catch {
    return { state, output: { kind: "rejected" } };
  }
}

function unknownTransitionMessage({ name, transitions }: MachineLike, transition: unknown): string {
  return `state machine ${formatValue(name)} has no transition ${formatValue(transition)}; it has ${Object.keys(transitions).join(", ")}`;
}

function copyOf(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}

function isSameOutput(a: MachineOutput, b: MachineOutput): boolean {
  if (a.kind === "rejected" || b.kind === "rejected") return a.kind === b.kind;
  return isDeepEqual(a.output, b.output);
}
