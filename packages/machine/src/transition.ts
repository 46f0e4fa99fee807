import { type AlarmChanges, alarmChanges } from "./alarms.ts";
import type { Change, Decision } from "./change.ts";
import { type Moment, type TransitionContext, contextOf } from "./context.ts";
import { checkFields, warnOnce } from "./fields.ts";
import { encodeJson } from "./json.ts";
import type { Json } from "./json.ts";
import { findTransition } from "./machine.ts";
import type { AnyMachine, AnyTransition } from "./machine.ts";
import { type Rejection, mistakeOf, mistaken, rejectionOf } from "./refusal.ts";
import { checkInput } from "./schema.ts";
import { decodeText, describeThrown, encodeText } from "./text.ts";

/** What became of a transition. A rejected one changed nothing. */
export type TransitionResult = { readonly kind: "applied"; readonly output: Json } | Rejection;

/** What a transition makes of a state, all as JSON texts. `state` is undefined where it stays as it was. */
export type TransitionRun =
  | {
      readonly kind: "applied";
      readonly state: string | undefined;
      readonly output: string;
      /** Left out where the machine wants none changed. With them there is always a state. */
      readonly alarms?: AlarmChanges;
    }
  | Rejection;

const resultFields = ["state", "output", "alarms"];

/** As much of a machine as its states need. */
type Stateful = Pick<AnyMachine, "name" | "initial">;

/** Whether a transition can be tried at all. `input` is what its `apply` will see; undefined is no input. */
export type CheckedTransition =
  | { readonly kind: "ok"; readonly input: Json | undefined }
  | { readonly kind: "unknown-transition"; readonly known: readonly string[] }
  | { readonly kind: "invalid-input"; readonly message: string };

/** Checks the name and the input of a transition, before anything is sent or stored. Never throws. */
export function checkTransition(machine: AnyMachine, transition: string, input: unknown): CheckedTransition {
  const found = findTransition(machine, transition);
  if (found === undefined) return { kind: "unknown-transition", known: Object.keys(machine.transitions) };
  return checkInput(found.input, input);
}

/**
 * A transition as a pure change of a register's payload. `input` is what {@link checkTransition} answered; the change
 * rejects whatever `apply` throws or returns that is not JSON. Throws a TypeError for an unknown transition and for an
 * input that is not JSON, both of which the check finds first. `now`, `random` and `afterMs` need a moment. Alarms are
 * not stored, which is logged once; {@link runTransition} returns them.
 */
export function transitionChange(
  machine: AnyMachine,
  transition: string,
  input: unknown,
  moment?: Moment,
): Change<TransitionResult> {
  const found = transitionOf(machine, transition);
  const inputText = input === undefined ? undefined : textOf(input, "input");
  return (current) =>
    decide(() => {
      const made = step(found, stateText(machine, current?.payload), inputText, moment);
      if (made.kind === "applied" && made.alarms !== undefined) {
        warnOnce(`transitionChange does not store alarms, so those of ${machine.name}.${transition} are ignored`);
      }
      return made;
    });
}

/**
 * Runs a transition on a state, both JSON texts, for a process that does nothing else; `input` is the text of what
 * {@link checkTransition} answered, and without a state it is the initial one. Without a moment the machine cannot ask for the
 * time. `version` is that of the machine which wrote the state; of an earlier one it is migrated first. Throws a TypeError for
 * an unknown transition.
 */
export function runTransition(
  machine: AnyMachine,
  transition: string,
  state: string | undefined,
  input: string | undefined,
  moment?: Moment,
  version: number = versionOf(machine),
): TransitionRun {
  return run(transitionOf(machine, transition), state, input, moment, version);
}

/**
 * Like {@link runTransition} without a moment, for a transition that was accepted before, such as an event of a log. A
 * misspelt field in its result is only logged, because failing now would make the log unreadable.
 */
export function replayTransition(
  machine: AnyMachine,
  transition: string,
  state: string | undefined,
  input: string | undefined,
): TransitionRun {
  return run({ ...transitionOf(machine, transition), isReplay: true }, state, input, undefined, versionOf(machine));
}

/** A transition that is about to run. */
interface Found {
  readonly machine: AnyMachine;
  readonly name: string;
  readonly transition: AnyTransition;
  readonly isReplay?: true;
}

function run(
  found: Found,
  state: string | undefined,
  input: string | undefined,
  moment: Moment | undefined,
  version: number,
): TransitionRun {
  const { machine } = found;
  try {
    const start = state === undefined ? undefined : migrated(machine, state, version);
    if (start?.kind === "rejected") return start;
    const before = start?.state ?? textOf(machine.initial, "initial");
    const made = step(found, before, input, moment);
    // What was migrated is stored, whether or not the transition changes it.
    const isNew = state !== undefined && version !== versionOf(machine);
    return made.kind === "applied" && isNew ? { ...made, state: made.state ?? before } : made;
  } catch (thrown) {
    return rejectionOf(thrown);
  }
}

/** The version that a machine writes with its states. */
export function versionOf({ version = 1 }: Pick<AnyMachine, "version">): number {
  return version;
}

/** A state that was migrated, or what is wrong with the code for it. */
export type Migrated = { readonly kind: "applied"; readonly state: string; readonly output: "null" } | Rejection;

/**
 * A state of an earlier version of the machine as one of the present version, both JSON texts. Never throws: what `migrate`
 * throws is a mistake and no refusal, since nobody has asked it for anything.
 */
export function migrated(machine: AnyMachine, state: string, version: number): Migrated {
  if (version >= versionOf(machine) || machine.migrate === undefined) return { kind: "applied", state, output: "null" };
  const where = `migrate of a state of version ${version}`;
  try {
    const made: unknown = machine.migrate(parsed(machine, state) as never, version);
    if (made instanceof Promise)
      return promised(made, `${where} returned a promise; it has to return the state at once`);
    const encoded = encodeJson(made, "state");
    if (encoded.kind === "not-json") return mistaken(`${where}: ${encoded.message}`);
    return { kind: "applied", state: encoded.text, output: "null" };
  } catch (thrown) {
    return mistakeOf(thrown, where);
  }
}

/**
 * The state in a payload, the initial one for none; a copy of its own each time. Throws if the payload is not a JSON
 * text, which means that something other than this machine wrote it.
 */
export function decodeState<State>(
  machine: { readonly initial: State } & Stateful,
  payload: Uint8Array | undefined,
): State {
  return parsed(machine, stateText(machine, payload)) as State;
}

function transitionOf(machine: AnyMachine, name: string): Found {
  const transition = findTransition(machine, name);
  if (transition !== undefined) return { machine, name, transition };
  throw new TypeError(`machine ${JSON.stringify(machine.name)} has no transition ${JSON.stringify(name)}`);
}

function decide(make: () => TransitionRun): Decision<TransitionResult> {
  let made: TransitionRun;
  try {
    made = make();
  } catch (thrown) {
    made = rejectionOf(thrown);
  }
  if (made.kind === "rejected") return { kind: "keep", output: made };
  // The caller's output must not be an object that the machine's code still holds.
  const output = { kind: "applied", output: JSON.parse(made.output) as Json } as const;
  return made.state === undefined
    ? { kind: "keep", output }
    : { kind: "write", payload: encodeText(made.state), output };
}

/** Decoded afresh in every run: `apply` may keep or mutate what it gets, and a change may run more than once. */
function step(
  { machine, name, transition, isReplay }: Found,
  before: string,
  input: string | undefined,
  moment: Moment | undefined,
): TransitionRun {
  const apply = transition.apply as (state: unknown, input: unknown, context: TransitionContext) => unknown;
  const context = contextOf(moment);
  const made = apply(parsed(machine, before), input === undefined ? undefined : JSON.parse(input), context);
  if (made instanceof Promise) {
    return promised(made, "apply returned a promise; it has to return { state, output } at once");
  }
  if (typeof made !== "object" || made === null || !("state" in made)) {
    return mistaken("apply did not return an object { state, output }");
  }
  const misspelt = checkFields(made, resultFields, () => `the result of ${machine.name}.${name}`);
  if (misspelt !== undefined) {
    if (!isReplay) return mistaken(misspelt);
    warnOnce(misspelt);
  }
  const state = encodeJson(made.state, "state");
  if (state.kind === "not-json") return mistaken(state.message);
  const output = encodeJson("output" in made ? made.output : null, "output");
  if (output.kind === "not-json") return mistaken(output.message);
  if (!("alarms" in made) || made.alarms === undefined) {
    return { kind: "applied", state: state.text === before ? undefined : state.text, output: output.text };
  }
  const alarms = alarmChanges(
    made.alarms,
    `${machine.name}.${name}`,
    () => context.now,
    (called) => findTransition(machine, called) !== undefined,
  );
  if (typeof alarms === "string") return mistaken(alarms);
  return { kind: "applied", state: state.text, output: output.text, alarms };
}

function promised(made: Promise<unknown>, message: string): Rejection {
  made.catch(() => {
    // Nobody waits for this promise, and an unhandled rejection would end the process.
  });
  return mistaken(message);
}

function stateText(machine: Stateful, payload: Uint8Array | undefined): string {
  if (payload === undefined) return textOf(machine.initial, "initial");
  try {
    return decodeText(payload);
  } catch (cause) {
    throw notAState(machine, cause);
  }
}

function parsed(machine: Stateful, state: string): unknown {
  try {
    return JSON.parse(state);
  } catch (cause) {
    throw notAState(machine, cause);
  }
}

/** Something other than this machine wrote it. */
function notAState({ name }: Stateful, cause: unknown): TypeError {
  const what = `what is stored for machine ${JSON.stringify(name)} is not a state`;
  return new TypeError(`${what}: ${describeThrown(cause)}`, { cause });
}

function textOf(value: unknown, name: string): string {
  const encoded = encodeJson(value, name);
  if (encoded.kind === "not-json") throw new TypeError(encoded.message);
  return encoded.text;
}
