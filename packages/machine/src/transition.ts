import type { Change, Decision } from "./change.ts";
import { type ContextSource, type InstanceContext, type Moment, createContext } from "./context.ts";
import { encodeJson, encodeJsonOrThrow, type Json } from "./json.ts";
import { findTransition, type AnyMachine, type AnyTransition } from "./machine.ts";
import { type Rejection, unexpectedErrorToRejection, createBugRejection, toRejection } from "./rejection.ts";
import { type Source, type TransitionRun, actorWorkIn, encodeResult } from "./result.ts";
import { checkInput } from "./schema.ts";
import { decodeText, describeThrown, encodeText } from "./text.ts";

/** The result of a transition: its output, or a rejection. A rejected transition changes nothing. */
export type TransitionResult = { readonly kind: "applied"; readonly output: Json } | Rejection;

/** The parts of a machine that are needed to decode its states. */
type Stateful = Pick<AnyMachine, "name" | "initial">;

/**
 * The result of {@link checkTransition}. `input` is the validated value that `apply` will receive, or undefined for no
 * input.
 */
export type CheckedTransition =
  | { readonly kind: "ok"; readonly input: Json | undefined }
  | { readonly kind: "unknown-transition"; readonly known: readonly string[] }
  | { readonly kind: "invalid-input"; readonly message: string };

/**
 * Validates a transition's name and input without running it. An input that was created for an earlier `version` of the
 * machine first passes through the transition's `migrateInput`. Never throws.
 */
export function checkTransition(
  machine: AnyMachine,
  transition: string,
  input: unknown,
  version: number = versionOf(machine),
): CheckedTransition {
  const found = findTransition(machine, transition);
  if (found === undefined) return { kind: "unknown-transition", known: Object.keys(machine.transitions) };
  if (version >= versionOf(machine) || typeof found.migrateInput !== "function") return checkInput(found.input, input);
  const where = `migrateInput from version ${version}`;
  try {
    const result = found.migrateInput(input, version);
    if (!(result instanceof Promise)) return checkInput(found.input, result);
    const { message } = rejectAsyncResult(
      result,
      `${where} must return the input synchronously, but it returned a promise`,
    );
    return { kind: "invalid-input", message };
  } catch (thrown) {
    return { kind: "invalid-input", message: `${where} threw: ${describeThrown(thrown)}` };
  }
}

/**
 * Wraps a transition as a {@link Change} of a register. `input` must be the value returned by {@link checkTransition}.
 * The change reports a rejection if `apply` throws or returns a value that is not JSON.
 *
 * `now`, `random` and `afterMs` require `moment`. A transition that sets alarms, sends messages, starts effects or
 * deletes its instance is rejected; use {@link runTransition} for those. Throws a TypeError for an unknown transition or an input that is not JSON.
 */
export function transitionChange(
  machine: AnyMachine,
  transition: string,
  input: unknown,
  moment?: Moment,
): Change<TransitionResult> {
  const found = resolveTransition(machine, transition);
  const inputText = input === undefined ? undefined : encodeJsonOrThrow(input, "input");
  return (current) =>
    toDecision(() => {
      const result = applyTransition(found, decodeStateJson(machine, current?.payload), inputText, moment);
      if (result.kind === "rejected") return result;
      const setsAlarm = Object.values(result.alarms ?? {}).some((alarm) => alarm !== null);
      const unsupported = setsAlarm ? "sets an alarm" : actorWorkIn(result);
      if (unsupported !== undefined) {
        return createBugRejection(
          `${machine.name}.${transition} ${unsupported}, which transitionChange cannot store; use runTransition or a node`,
        );
      }
      return result;
    });
}

/**
 * Runs a transition on a JSON-encoded state, or on the initial state if `state` is undefined. `input` is the JSON
 * encoding of the value returned by {@link checkTransition}. `now`, `random` and `afterMs` require `moment`. `version`
 * is the machine version that wrote the state; an older state is migrated first. Throws a TypeError for an unknown
 * transition.
 */
export function runTransition(
  machine: AnyMachine,
  transition: string,
  state: string | undefined,
  input: string | undefined,
  moment?: ContextSource,
  version: number = versionOf(machine),
): TransitionRun {
  return migrateAndApply(resolveTransition(machine, transition), state, input, moment, version);
}

/**
 * Like {@link runTransition} without a time or random seed, for a transition that was accepted before, such as an event
 * in a log. A misspelt field in its result is only logged, because failing now would make the log unreadable.
 */
export function replayTransition(
  machine: AnyMachine,
  transition: string,
  state: string | undefined,
  input: string | undefined,
  instance?: { readonly id: string },
): TransitionRun {
  const found = { ...resolveTransition(machine, transition), isReplay: true } as const;
  return migrateAndApply(found, state, input, instance, versionOf(machine));
}

/** A transition that is about to run. */
interface ResolvedTransition extends Source {
  readonly transition: AnyTransition;
}

function migrateAndApply(
  found: ResolvedTransition,
  state: string | undefined,
  input: string | undefined,
  moment: ContextSource | undefined,
  version: number,
): TransitionRun {
  const { machine } = found;
  try {
    const start = state === undefined ? undefined : migrated(machine, state, version);
    if (start?.kind === "rejected") return start;
    const before = start?.state ?? encodeJsonOrThrow(machine.initial, "initial");
    const result = applyTransition(found, before, input, moment);
    // A migrated state is stored even if the transition does not change it.
    const isNew = state !== undefined && version !== versionOf(machine);
    return result.kind === "applied" && isNew ? { ...result, state: result.state ?? before } : result;
  } catch (thrown) {
    return toRejection(thrown);
  }
}

/** Returns a machine's version, which is stored with each of its states. Default: 1. */
export function versionOf({ version = 1 }: Pick<AnyMachine, "version">): number {
  return version;
}

/** The result of {@link migrated}: the JSON-encoded state, or a rejection if `migrate` failed. */
export type Migrated = { readonly kind: "applied"; readonly state: string; readonly output: "null" } | Rejection;

/**
 * Migrates a JSON-encoded state from an earlier `version` to the machine's current version. Never throws: an error in
 * `migrate` is returned as a rejection with `isMistake` set.
 */
export function migrated(machine: AnyMachine, state: string, version: number): Migrated {
  if (version >= versionOf(machine) || machine.migrate === undefined) return { kind: "applied", state, output: "null" };
  const where = `migrate from version ${version}`;
  try {
    const result: unknown = machine.migrate(parseState(machine, state) as never, version);
    if (result instanceof Promise)
      return rejectAsyncResult(result, `${where} must return the state synchronously, but it returned a promise`);
    const encoded = encodeJson(result, "state");
    if (encoded.kind === "not-json") return createBugRejection(`${where}: ${encoded.message}`);
    return { kind: "applied", state: encoded.text, output: "null" };
  } catch (thrown) {
    return unexpectedErrorToRejection(thrown, where);
  }
}

/**
 * Decodes a stored state into a new object, or returns a copy of the initial state if `payload` is undefined. Throws a
 * TypeError if the payload is not JSON, which means that this machine did not write it.
 */
export function decodeState<State>(
  machine: { readonly initial: State } & Stateful,
  payload: Uint8Array | undefined,
): State {
  return parseState(machine, decodeStateJson(machine, payload)) as State;
}

function resolveTransition(machine: AnyMachine, name: string): ResolvedTransition {
  const transition = findTransition(machine, name);
  if (transition !== undefined) return { machine, name, transition };
  throw new TypeError(`state machine ${JSON.stringify(machine.name)} has no transition ${JSON.stringify(name)}`);
}

function toDecision(make: () => TransitionRun): Decision<TransitionResult> {
  let result: TransitionRun;
  try {
    result = make();
  } catch (thrown) {
    result = toRejection(thrown);
  }
  if (result.kind === "rejected") return { kind: "keep", output: result };
  // Parse a fresh copy of the output, so that the caller does not share an object with the machine's code.
  const output = { kind: "applied", output: JSON.parse(result.output) as Json } as const;
  return result.state === undefined
    ? { kind: "keep", output }
    : { kind: "write", payload: encodeText(result.state), output };
}

/** Decodes the state and input on every run, because `apply` may keep or mutate them and a change may be retried. */
function applyTransition(
  found: ResolvedTransition,
  before: string,
  input: string | undefined,
  moment: ContextSource | undefined,
): TransitionRun {
  const apply = found.transition.apply as (state: unknown, input: unknown, context: InstanceContext) => unknown;
  const context = createContext(found.machine.name, moment);
  const result = apply(parseState(found.machine, before), input === undefined ? undefined : JSON.parse(input), context);
  if (result instanceof Promise) {
    return rejectAsyncResult(result, "apply must return { state, output } synchronously, but it returned a promise");
  }
  return encodeResult(result, before, found, context);
}

function rejectAsyncResult(promise: Promise<unknown>, message: string): Rejection {
  promise.catch(() => {
    // Nothing awaits this promise, and an unhandled rejection would terminate the process.
  });
  return createBugRejection(message);
}

function decodeStateJson(machine: Stateful, payload: Uint8Array | undefined): string {
  if (payload === undefined) return encodeJsonOrThrow(machine.initial, "initial");
  try {
    return decodeText(payload);
  } catch (cause) {
    throw invalidStateError(machine, cause);
  }
}

function parseState(machine: Stateful, state: string): unknown {
  try {
    return JSON.parse(state);
  } catch (cause) {
    throw invalidStateError(machine, cause);
  }
}

/** The error for a stored value that this machine did not write. */
function invalidStateError({ name }: Stateful, cause: unknown): TypeError {
  const what = `the value stored for state machine ${JSON.stringify(name)} is not a valid state`;
  return new TypeError(`${what}: ${describeThrown(cause)}`, { cause });
}
