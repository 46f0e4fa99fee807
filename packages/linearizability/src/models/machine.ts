import type { Model } from "../model.ts";
import { sameData } from "../search/same-data.ts";
import { shortened, textOf } from "../text.ts";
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
  | { readonly kind: "applied"; readonly output: unknown }
  | { readonly kind: "rejected"; readonly message?: string };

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
  { readOnly = [] }: MachineModelOptions = {},
): Model<string, MachineInput, MachineOutput> {
  return {
    name: machine.name,
    initial: JSON.stringify(machine.initial),
    step: (state, input, output) => {
      const made = run(machine, state, input);
      if (output !== undefined && !isSameAnswer(made.output, output)) return [];
      return [made.state];
    },
    stateKey: (state) => state,
    problem: (input, output) => {
      const { transition } = fieldsOf(input);
      const isKnown = typeof transition === "string" && Object.hasOwn(machine.transitions, transition);
      if (!isKnown) return unknownTransition(machine, transition);
      const isAnswer = output === undefined || ["applied", "rejected"].includes(String(fieldsOf(output)["kind"]));
      return isAnswer ? undefined : `output.kind must be "applied" or "rejected", got the output ${textOf(output)}`;
    },
    isReadOnly: ({ transition }, output) => output?.kind === "rejected" || readOnly.includes(transition),
    describeOperation: ({ transition, input }, output) => {
      const call = `${transition}(${input === undefined ? "" : textOf(input)})`;
      if (output === undefined) return `${call} → ?`;
      return `${call} → ${output.kind === "applied" ? textOf(output.output) : "rejected"}`;
    },
    describeState: shortened,
  };
}

interface Made {
  readonly state: string;
  readonly output: MachineOutput;
}

function run(machine: MachineLike, state: string, { transition, input }: MachineInput): Made {
  const found = Object.hasOwn(machine.transitions, transition) ? machine.transitions[transition] : undefined;
  if (found === undefined) throw new TypeError(unknownTransition(machine, transition));
  const apply = found.apply as (
    state: unknown,
    input: unknown,
  ) => { readonly state: unknown; readonly output?: unknown };
  try {
    const made = apply(JSON.parse(state), copyOf(input));
    return { state: JSON.stringify(made.state), output: { kind: "applied", output: copyOf(made.output ?? null) } };
  } catch {
    return { state, output: { kind: "rejected" } };
  }
}

function unknownTransition({ name, transitions }: MachineLike, transition: unknown): string {
  return `state machine ${textOf(name)} has no transition ${textOf(transition)}; it has ${Object.keys(transitions).join(", ")}`;
}

function copyOf(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}

function isSameAnswer(a: MachineOutput, b: MachineOutput): boolean {
  if (a.kind === "rejected" || b.kind === "rejected") return a.kind === b.kind;
  return sameData(a.output, b.output);
}
