import type { Alarms } from "./alarms.ts";
import type { TransitionContext } from "./context.ts";
import { checkOptions } from "./fields.ts";
import { encodeJson } from "./json.ts";
import type { StandardSchema } from "./schema.ts";

/** What a transition makes of a state. Without an `output` the caller gets `null`. */
export interface TransitionStep<State = unknown> {
  readonly state: State;
  readonly output?: unknown;
  /** When the machine wants to be called again. Those that are not named stay as they are. */
  readonly alarms?: Alarms;
}

/** A transition of any machine. */
export interface AnyTransition {
  readonly input?: StandardSchema<unknown, unknown>;
  /** After the input comes a {@link TransitionContext}; whoever runs a machine by itself may leave it out. */
  readonly apply: (state: never, input: never, ...context: readonly never[]) => TransitionStep;
}

/** Transitions by name. */
export type AnyTransitions = Readonly<Record<string, AnyTransition>>;

/**
 * A finite-state machine as pure functions. State, input and output are JSON. The same definition runs on every
 * node and types the client; it holds no state itself.
 */
export interface MachineDefinition<State = unknown, Transitions extends AnyTransitions = AnyTransitions> {
  readonly kind: "quorate-machine";
  readonly name: string;
  /** Frozen; what a machine is before its first transition. */
  readonly initial: State;
  readonly transitions: Transitions;
  /** 1 where it is left out. */
  readonly version?: number;
  readonly migrate?: Migrate;
}

/** Makes the state of an earlier version one of the present version. It gets a copy of its own, and is as pure as `apply`. */
export type Migrate<State = unknown> = (state: never, version: number) => State;

/** A machine whose types do not matter. */
export type AnyMachine = MachineDefinition;

/** The state of a machine. */
export type StateOf<Machine extends AnyMachine> = Machine extends MachineDefinition<infer State> ? State : never;

/** The names of a machine's transitions. */
export type TransitionName<Machine extends AnyMachine> = keyof Machine["transitions"] & string;

/** What a caller passes to a transition: its schema's input, or undefined for one without a schema. */
export type InputOf<
  Machine extends AnyMachine,
  Name extends TransitionName<Machine>,
> = Machine["transitions"][Name] extends { readonly input: StandardSchema<infer Input, infer _Output> }
  ? Input
  : undefined;

/** What a transition answers; null for one without an output. */
export type OutputOf<Machine extends AnyMachine, Name extends TransitionName<Machine>> =
  ReturnType<Machine["transitions"][Name]["apply"]> extends infer Step
    ? Step extends { readonly output: infer Output }
      ? Output
      : null
    : never;

type Validated<Schema> = Schema extends StandardSchema<infer _Input, infer Output> ? Output : undefined;

/**
 * TypeScript infers what `apply` and `migrate` return before it knows `State`, and would widen "paid" to string and a
 * pair to an array. It keeps literals and tuples where the expected type mentions any, at every depth.
 */
type Literal = "" | 0 | boolean | readonly [Literal?, ...Literal[]] | { readonly [key: string]: Literal };

declare const impossible: unique symbol;

/** Accepts the same values as `State`: the second member has none, and only guides inference. */
type KeepingLiterals<State> = State | (State & Literal & { readonly [impossible]: never });

/** What {@link defineMachine} takes. `Schemas` and `Transitions` are two views of the same object, both inferred. */
export interface MachineOptions<State, Schemas, Transitions> {
  readonly name: string;
  readonly initial: State;
  /** Counts up when the code would read an earlier state wrongly; 1 unless given. */
  readonly version?: number;
  /** Needed from version 2 on: makes an earlier state, with the version that wrote it, one of this version. */
  // oxlint-disable-next-line typescript/no-explicit-any -- what an earlier version wrote has a type that is gone
  readonly migrate?: (state: any, version: number) => KeepingLiterals<NoInfer<State>>;
  readonly transitions: {
    readonly [Name in keyof Schemas]: {
      /** Any synchronous Standard Schema; leave it out for a transition without input. */
      readonly input?: Schemas[Name] & StandardSchema<unknown, unknown>;
      /** Pure and synchronous. It gets copies of its own. A throw rejects the transition and changes nothing. */
      readonly apply: (
        state: NoInfer<State>,
        input: Validated<Schemas[Name]>,
        context: TransitionContext,
      ) => TransitionStep<KeepingLiterals<NoInfer<State>>>;
    };
  } & Transitions;
}

const nameLengthMax = 128;
const optionNames = ["name", "initial", "transitions", "version", "migrate"];

/**
 * Defines a machine. Throws a TypeError for a name that is empty, longer than 128, not printable or with a "/", for
 * an initial state that is not JSON, for transitions of the wrong shape, and for a misspelt option. Logs a warning for
 * any other unknown option.
 */
export function defineMachine<State, Schemas, Transitions>(
  options: MachineOptions<State, Schemas, Transitions>,
): Transitions extends AnyTransitions ? MachineDefinition<State, Transitions> : never {
  const given: unknown = options;
  if (!isRecord(given)) throw new TypeError("defineMachine takes { name, initial, transitions }");
  const name = checkName("a machine's name", given["name"]);
  // A definition may be spread into the options of another, which brings its `kind` along.
  const fields = given["kind"] === "quorate-machine" ? { ...given, kind: undefined } : given;
  checkOptions(fields, optionNames, `machine ${JSON.stringify(name)}`);
  const machine: AnyMachine = {
    kind: "quorate-machine",
    name,
    initial: frozenCopy(given["initial"], `machine ${JSON.stringify(name)}`),
    transitions: checkTransitions(given["transitions"], `machine ${JSON.stringify(name)}`),
    ...checkVersion(given["version"], given["migrate"], `machine ${JSON.stringify(name)}`),
  };
  return Object.freeze(machine) as ReturnType<typeof defineMachine<State, Schemas, Transitions>>;
}

/** Whether a value, such as the export of a module, is a machine. */
export function isMachineDefinition(value: unknown): value is AnyMachine {
  if (!isRecord(value) || value["kind"] !== "quorate-machine" || typeof value["name"] !== "string") return false;
  const transitions = value["transitions"];
  return isRecord(transitions) && Object.values(transitions).every(isTransition) && value["initial"] !== undefined;
}

/** The transition of that name, never one of the names every object inherits. */
export function findTransition(machine: AnyMachine, name: string): AnyTransition | undefined {
  return Object.hasOwn(machine.transitions, name) ? machine.transitions[name] : undefined;
}

function checkVersion(version: unknown, migrate: unknown, owner: string): Pick<AnyMachine, "version" | "migrate"> {
  if (migrate !== undefined && typeof migrate !== "function") {
    throw new TypeError(`migrate of ${owner} is no function (state, version) => state`);
  }
  const given = migrate === undefined ? {} : { migrate: migrate as Migrate };
  if (version === undefined) return given;
  if (!Number.isSafeInteger(version) || Number(version) < 1) {
    throw new TypeError(`the version of ${owner} is a whole number from 1 on, not ${JSON.stringify(version)}`);
  }
  if (version !== 1 && migrate === undefined) {
    throw new TypeError(
      `${owner} has version ${Number(version)}, and no migrate that reads the states of earlier ones`,
    );
  }
  return { ...given, version: Number(version) };
}

function checkTransitions(transitions: unknown, owner: string): AnyTransitions {
  if (!isRecord(transitions) || !isPlain(transitions) || Object.keys(transitions).length === 0) {
    throw new TypeError(`the transitions of ${owner} are not a plain object of at least one { input, apply }`);
  }
  // Without a prototype, no name means anything but the transition of that name.
  const copy: Record<string, AnyTransition> = Object.create(null) as Record<string, AnyTransition>;
  for (const [key, transition] of Object.entries(transitions)) {
    const name = checkName(`a transition's name in ${owner}`, key);
    if (!isTransition(transition)) {
      const shape = "{ apply: (state, input) => ({ state, output }), input?: a Standard Schema v1 }";
      throw new TypeError(`transition ${JSON.stringify(name)} of ${owner} is not ${shape}`);
    }
    checkOptions(transition, ["input", "apply"], `transition ${JSON.stringify(name)} of ${owner}`);
    copy[name] = transition;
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

function checkName(what: string, name: unknown): string {
  if (typeof name !== "string" || name === "") throw new TypeError(`${what} is not a text that is not empty`);
  const shown = JSON.stringify(name.slice(0, nameLengthMax));
  if (name.length > nameLengthMax) throw new TypeError(`${what} is longer than ${nameLengthMax}: ${shown}…`);
  if (/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u.test(name) || name.trim() !== name) {
    throw new TypeError(`${what} is not printable, or begins or ends with a space: ${shown}`);
  }
  if (name.includes("/")) throw new TypeError(`${what} contains "/", which separates names in paths: ${shown}`);
  return name;
}

function frozenCopy(initial: unknown, owner: string): unknown {
  const encoded = encodeJson(initial, "initial");
  if (encoded.kind === "not-json") throw new TypeError(`the initial state of ${owner}: ${encoded.message}`);
  return JSON.parse(encoded.text, (_key, value: unknown) => Object.freeze(value));
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** `{ __proto__: … }` in a literal sets the prototype; the transition meant by it would be lost silently. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
