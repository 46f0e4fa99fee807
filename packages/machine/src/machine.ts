import type { OptionNames } from "@quorate/primitives";
import type { Alarms, RecurringAlarm } from "./alarms.ts";
import type { Checked, NoKeys } from "./checks.ts";
import type { InstanceContext, TransitionContext } from "./context.ts";
import type { Effect, Effects } from "./effects.ts";
import { checkOptions, isRecord, describeValue, isObject } from "./fields.ts";
import type { AnyHandlers } from "./handlers.ts";
import { type HistoryOptions, parseHistoryOption } from "./history-options.ts";
import { encodeJson, isPlainObject } from "./json.ts";
import type { Message } from "./send.ts";
import { checkName } from "./names.ts";
import type { StandardSchema } from "./schema.ts";

/** The result of a transition's `apply` function. `TransitionStep<State, RecurringAlarm>` allows recurring alarms. */
export interface TransitionStep<State = unknown, Recurring extends RecurringAlarm = never> {
  /** The next state. */
  readonly state: State;
  /** The value returned to the caller. Default: `null`. */
  readonly output?: unknown;
  /** Alarms to set or cancel. Pending alarms that are not listed are unchanged. */
  readonly alarms?: Alarms<Recurring>;
  /** Messages to other instances. Each is applied exactly once, in order per sender and receiver. */
  readonly send?: readonly Message[] | undefined;
  /** Effects to start or cancel. Pending effects that are not listed are unchanged. */
  readonly effects?: Effects | undefined;
  /** Deletes the instance and cancels its alarms and effects. Its messages are still delivered. */
  readonly delete?: boolean | undefined;
  /**
   * With `delete: true`, keeps the final state and the output for this long, so that `waitFor` still
   * returns them. Default: 0, which keeps nothing.
   */
  readonly keepResultMs?: number | undefined;
}

/** The result of a transition that deletes its instance, and therefore needs no state. */
export interface DeletingStep extends Omit<TransitionStep, "state" | "delete"> {
  /** Omitted. A result with a state is a {@link TransitionStep}. */
  readonly state?: undefined;
  /** Deletes the instance and cancels its alarms and effects. Its messages are still delivered. */
  readonly delete: true;
}

/**
 * A transition result in which `send`, `effects` and `delete` are unconstrained, because older programs may use these
 * names for other data. {@link Checked} checks them instead.
 */
type AnyStep<State = unknown> =
  Pick<TransitionStep<State, RecurringAlarm>, "state" | "output" | "alarms"> | DeletingStep;

/** A transition with any state, input and output types. */
export interface AnyTransition {
  /** The schema that validates the input. Absent if the transition takes no input. */
  readonly input?: StandardSchema<unknown, unknown>;
  /** If true, only alarms, messages and the results of effects may call the transition. */
  readonly internal?: boolean | undefined;
  /** Converts the input of an alarm, message or effect result that was created for an earlier version. */
  readonly migrateInput?: MigrateInput | undefined;
  /**
   * Computes the next state. The third argument is an {@link InstanceContext}; code that calls `apply` directly may
   * omit it.
   */
  readonly apply: {
    // Programs assign the result to `TransitionStep`, although a deleting transition may return no state. The compiler
    // erases the type parameter of an overload when it checks a function, so only the second signature constrains one.
    <Step = AppliedStep>(state: never, input: never, ...context: readonly never[]): Step;
    // Beside the first signature, `delete: true` is inferred as a boolean.
    <_Step = AppliedStep>(state: never, input: never, ...context: readonly never[]): AnyStep | InferredDeletingStep;
  };
}

type InferredDeletingStep = Omit<DeletingStep, "delete"> & { readonly delete: boolean };

/** The result of a call of {@link AnyTransition.apply}. */
// oxlint-disable-next-line typescript/no-explicit-any -- programs read the state, output and custom fields without a cast
type AppliedStep = TransitionStep<any> & { readonly output?: any; readonly [field: string]: any };

/** Transitions by name. */
export type AnyTransitions = Readonly<Record<string, AnyTransition>>;

/**
 * A state machine defined by pure functions, as returned by {@link defineMachine}. State, input and output are JSON.
 * The same definition runs on every node and provides the client's types; it holds no state itself.
 */
export interface MachineDefinition<State = unknown, Transitions extends AnyTransitions = AnyTransitions> {
  /** Identifies the object as a machine definition. */
  readonly kind: "quorate-machine";
  /** The name by which clients address the machine. */
  readonly name: string;
  /** The state of an instance before its first transition. Deeply frozen. */
  readonly initial: State;
  /** The machine's transitions, by name. */
  readonly transitions: Transitions;
  /** The version of the formats of the state and of the inputs. Default: 1. */
  readonly version?: number;
  /** Converts states written by earlier versions. */
  readonly migrate?: Migrate;
  /** The default handlers of `client.work`, by effect type. Nodes never run them. */
  readonly handlers?: AnyHandlers;
  /** Converts the inputs of effects that earlier versions started, by effect type. Workers run them. */
  readonly migrateEffectInput?: Readonly<Record<string, MigrateInput>>;
  /** Whether and how each instance keeps its last transitions. */
  readonly history?: boolean | HistoryOptions | undefined;
}

/**
 * Converts the input of pending work from the format of an earlier `version` of the machine to the current one. It must be
 * pure and synchronous.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- what an earlier version wrote has a type that is gone
export type MigrateInput = (input: any, version: number) => unknown;

/**
 * Converts a state written by an earlier `version` of the machine to the current version. It receives its own copy of
 * the state and must be pure.
 */
export type Migrate<State = unknown> = (state: never, version: number) => State;

/** A machine with any state and transition types. */
export type AnyMachine = MachineDefinition;

/** The state type of a machine. */
export type StateOf<Machine extends AnyMachine> = Machine extends MachineDefinition<infer State> ? State : never;

/** The names of all transitions of a machine, including the internal ones. */
export type DeclaredTransitionName<Machine extends AnyMachine> = keyof Machine["transitions"] & string;

/** The names of the transitions that clients may call: all that are not `internal`. */
export type TransitionName<Machine extends AnyMachine> = keyof PublicTransitions<Machine["transitions"]> &
  DeclaredTransitionName<Machine>;

/** The first case lets generic code use any key of `transitions` as a name. With `Exclude`, it would not compile. */
type PublicTransitions<Transitions> = {
  [Name in keyof Transitions as string extends Name
    ? Name
    : Transitions[Name] extends { readonly internal: true }
      ? never
      : Name]: unknown;
};

/** The input type of a transition: its schema's input type, or undefined if it has no schema. */
export type InputOf<
  Machine extends AnyMachine,
  Name extends DeclaredTransitionName<Machine>,
> = Machine["transitions"][Name] extends { readonly input: StandardSchema<infer Input, infer _Output> }
  ? Input
  : undefined;

/** The output type of a transition, or null if it returns no output. */
export type OutputOf<Machine extends AnyMachine, Name extends DeclaredTransitionName<Machine>> =
  ReturnType<Machine["transitions"][Name]["apply"]> extends infer Step
    ? Step extends { readonly output: infer Output }
      ? Output
      : null
    : never;

/** The type that a schema produces after validation, or undefined without a schema. */
type Validated<Schema> = Schema extends StandardSchema<infer _Input, infer Output> ? Output : undefined;

/**
 * TypeScript infers what `apply` and `migrate` return before it knows `State`, and would widen "paid" to string and a
 * pair to an array. It keeps literals and tuples where the expected type mentions any, at every depth.
 */
type Literal = "" | 0 | boolean | readonly [Literal?, ...Literal[]] | { readonly [key: string]: Literal };

declare const impossible: unique symbol;

/** Accepts the same values as `State`. The second member of the union is uninhabited and only guides inference. */
type KeepingLiterals<State> = State | (State & Literal & { readonly [impossible]: never });

/** Equivalent to `string` and `unknown`, but a literal that is inferred against them is not widened. */
type AnyName = "" | (string & NonNullable<unknown>);
// oxlint-disable-next-line typescript/no-generated-empty-object-type -- every value except null and undefined
type AnyInput = Literal | NonNullable<unknown> | null | undefined;

type EffectHints = Readonly<Record<"type" | "onDone" | "onError", AnyName> & { input: AnyInput }>;

/**
 * An uninhabited type that lets editors complete the fields of a result, and preserves the literals that {@link
 * Checked} needs.
 */
interface ResultHints extends Omit<TransitionStep<never>, "state" | "output" | "alarms" | "effects"> {
  readonly [impossible]: never;
  readonly alarms: Readonly<Record<string, { readonly transition: AnyName; readonly input: AnyInput }>>;
  readonly effects: Readonly<Record<string, Omit<Effect, keyof EffectHints> & EffectHints>>;
}

/**
 * The transitions of a defined machine. Code that calls `apply` directly, such as a unit test, needs to provide only
 * `now` and `random`.
 */
export type Defined<Transitions> = {
  [Name in keyof Transitions]: {
    [Key in keyof Transitions[Name]]: Key extends "apply" ? Relaxed<Transitions[Name][Key]> : Transitions[Name][Key];
  };
};

type Relaxed<Apply> = Apply extends (state: infer State, input: infer Input, context: infer Context) => infer Result
  ? [Context] extends [InstanceContext]
    ? (state: State, input: Input, context: TransitionContext & Partial<Context>) => Result
    : Apply
  : Apply;

/** Options for {@link defineMachine}. `Schemas` and `Transitions` are both inferred from the `transitions` object. */
export interface MachineOptions<State, Schemas, Transitions> {
  /**
   * The name by which clients address the machine: 1 to 128 printable characters, without "/" or surrounding spaces.
   */
  readonly name: string;
  /** The state of an instance before its first transition. It must be JSON. */
  readonly initial: State;
  /**
   * Increase it when the state, or the input of an alarm, message, effect or effect result, changes its format. Code with
   * a lower version never runs on the states or the pending work of a higher one. Default: 1.
   */
  readonly version?: number;
  /** Converts a state written by an earlier `version` to the current one. Required if `version` is 2 or higher. */
  // oxlint-disable-next-line typescript/no-explicit-any -- what an earlier version wrote has a type that is gone
  readonly migrate?: (state: any, version: number) => KeepingLiterals<NoInfer<State>>;
  /** The default handlers of `client.work`, by effect type. Nodes never run them. */
  readonly handlers?: AnyHandlers | undefined;
  /** Converts the inputs of effects that earlier versions started, by effect type, before a worker's handler runs. */
  readonly migrateEffectInput?: Readonly<Record<string, MigrateInput>> | undefined;
  /** Keeps the last transitions of each instance, for `quorate history`. Default: only under `quorate dev`. */
  readonly history?: boolean | HistoryOptions | undefined;
  /** The machine's transitions, by name. At least one is required. */
  readonly transitions: {
    readonly [Name in keyof Schemas]: {
      /** A synchronous Standard Schema that validates the input. Omit it if the transition takes no input. */
      readonly input?: Schemas[Name] & StandardSchema<unknown, unknown>;
      /** If true, only alarms, messages and the results of effects may call the transition. */
      readonly internal?: boolean | undefined;
      /** Converts the input of an alarm, message or effect result for an earlier version, before it is validated. */
      readonly migrateInput?: MigrateInput | undefined;
      /**
       * Computes the next state from copies of the state and input. It must be pure and synchronous. If it throws, the
       * transition is rejected and nothing changes.
       */
      readonly apply: (
        state: NoInfer<State>,
        input: Validated<Schemas[Name]>,
        context: InstanceContext,
      ) => AnyStep<KeepingLiterals<NoInfer<State>>> | ResultHints;
    };
  } & Transitions;
}

const optionNames: OptionNames<MachineOptions<unknown, unknown, unknown>> = {
  name: true,
  initial: true,
  transitions: true,
  version: true,
  migrate: true,
  handlers: true,
  migrateEffectInput: true,
  history: true,
};
const transitionOptionNames: OptionNames<AnyTransition> = {
  input: true,
  apply: true,
  internal: true,
  migrateInput: true,
};
const isBoolean = (value: unknown): boolean => typeof value === "boolean";
const isFunction = (value: unknown): boolean => typeof value === "function";

/**
 * Defines a state machine. Throws a TypeError for an invalid name, an initial state that is not JSON, a malformed
 * transition, or an unknown option.
 */
export function defineMachine<State, Schemas, Transitions, Empty = NoKeys>(
  options: MachineOptions<State, Schemas, Transitions> & NoInfer<Checked<Transitions, Empty>>,
): Defined<Transitions> extends infer Final extends AnyTransitions ? MachineDefinition<State, Final> : never {
  const given: unknown = options;
  if (!isRecord(given)) throw new TypeError("defineMachine requires an options object: { name, initial, transitions }");
  // A definition may be spread into the options of another, which brings its `kind` along.
  const fields = given["kind"] === "quorate-machine" ? { ...given, kind: undefined } : given;
  const owner = `state machine ${describeValue(given["name"] ?? "")}`;
  checkOptions(fields, Object.keys(optionNames), owner);
  const name = checkName("a machine name", given["name"]);
  const machine: AnyMachine = {
    kind: "quorate-machine",
    name,
    initial: frozenCopy(given["initial"], owner),
    transitions: checkTransitions(given["transitions"], owner),
    ...checkVersion(given["version"], given["migrate"], owner),
    ...checkHandlers(given["handlers"], owner),
    ...checkEffectMigrations(given["migrateEffectInput"], owner),
    ...parseHistoryOption(given["history"]),
  };
  return Object.freeze(machine) as ReturnType<typeof defineMachine<State, Schemas, Transitions>>;
}

/** Returns whether a value, such as a module's export, is a machine definition. */
export function isMachineDefinition(value: unknown): value is AnyMachine {
  if (!isRecord(value) || value["kind"] !== "quorate-machine" || typeof value["name"] !== "string") return false;
  const transitions = value["transitions"];
  return isRecord(transitions) && Object.values(transitions).every(isTransition) && value["initial"] !== undefined;
}

/** Looks up a transition by name, ignoring inherited properties such as `toString`. */
export function findTransition(machine: AnyMachine, name: string): AnyTransition | undefined {
  return Object.hasOwn(machine.transitions, name) ? machine.transitions[name] : undefined;
}

function checkVersion(version: unknown, migrate: unknown, owner: string): Pick<AnyMachine, "version" | "migrate"> {
  if (migrate !== undefined && typeof migrate !== "function") {
    throw new TypeError(
      `the \`migrate\` option of ${owner} must be a function (state, version) => state, got ${typeof migrate}`,
    );
  }
  const given = migrate === undefined ? {} : { migrate: migrate as Migrate };
  if (version === undefined) return given;
  if (!Number.isSafeInteger(version) || Number(version) < 1) {
    throw new TypeError(`the version of ${owner} must be a positive integer, got ${JSON.stringify(version)}`);
  }
  if (version !== 1 && migrate === undefined) {
    throw new TypeError(
      `${owner} has version ${Number(version)}, so it must have a migrate function for states of earlier versions`,
    );
  }
  return { ...given, version: Number(version) };
}

function checkTransitions(transitions: unknown, owner: string): AnyTransitions {
  // `{ __proto__: … }` in a literal sets the prototype, which would silently drop a transition of that name.
  if (!isRecord(transitions) || !isPlainObject(transitions) || Object.keys(transitions).length === 0) {
    throw new TypeError(`the transitions of ${owner} must be a plain object with at least one { input, apply } entry`);
  }
  // A null prototype keeps names such as "constructor" from resolving to inherited properties.
  const copy: Record<string, AnyTransition> = Object.create(null) as Record<string, AnyTransition>;
  for (const [key, transition] of Object.entries(transitions)) {
    const name = checkName(`a transition name in ${owner}`, key);
    const where = `transition ${JSON.stringify(name)} of ${owner}`;
    if (!isTransition(transition)) {
      const shape = "{ apply: (state, input) => ({ state, output }), input?: a Standard Schema v1 }";
      throw new TypeError(`${where} must have the form ${shape}`);
    }
    checkOptions(transition, Object.keys(transitionOptionNames), where);
    if (transition.migrateInput !== undefined && !isFunction(transition.migrateInput))
      throw new TypeError(`migrateInput in ${where} must be a function, got ${describeValue(transition.migrateInput)}`);
    // Any value that reads as "yes" must keep clients out.
    copy[name] =
      transition.internal && !isBoolean(transition.internal) ? { ...transition, internal: true } : transition;
  }
  return Object.freeze(copy);
}

function isTransition(value: unknown): value is AnyTransition {
  if (!isRecord(value) || typeof value["apply"] !== "function") return false;
  return value["input"] === undefined || isSchema(value["input"]);
}

/** Some libraries make their schemas callable, so a function may be one. */
function isSchema(value: unknown): boolean {
  if ((typeof value !== "object" && typeof value !== "function") || value === null) return false;
  const standard = (value as { readonly "~standard"?: unknown })["~standard"];
  return isRecord(standard) && standard["version"] === 1 && typeof standard["validate"] === "function";
}

function checkHandlers(handlers: unknown, owner: string): Pick<AnyMachine, "handlers"> {
  if (handlers === undefined || handlers === null) return {};
  if (!isObject(handlers))
    throw new TypeError(`the handlers of ${owner} must be an object of functions, got ${describeValue(handlers)}`);
  const entries = Object.entries(handlers).filter(([, handler]) => handler !== undefined);
  for (const [type, handler] of entries) {
    if (isFunction(handler)) continue;
    throw new TypeError(
      `the handler ${JSON.stringify(type)} of ${owner} must be a function, got ${describeValue(handler)}`,
    );
  }
  return entries.length === 0 ? {} : { handlers: Object.freeze(Object.fromEntries(entries)) as AnyHandlers };
}

function checkEffectMigrations(migrations: unknown, owner: string): Pick<AnyMachine, "migrateEffectInput"> {
  if (migrations === undefined || migrations === null) return {};
  // Ignoring the option would give a handler an input in the wrong format.
  if (!isRecord(migrations) || !Object.values(migrations).every(isFunction)) {
    throw new TypeError(`migrateEffectInput of ${owner} must have the form { TYPE: (input, version) => input }`);
  }
  return { migrateEffectInput: Object.freeze({ ...(migrations as Record<string, MigrateInput>) }) };
}

function frozenCopy(initial: unknown, owner: string): unknown {
  const encoded = encodeJson(initial, "initial");
  if (encoded.kind === "not-json") throw new TypeError(`invalid initial state of ${owner}: ${encoded.message}`);
  return JSON.parse(encoded.text, (_key, value: unknown) => Object.freeze(value));
}
