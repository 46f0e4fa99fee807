import {
  type AlarmRun,
  type AnyMachine,
  type CheckedTransition,
  type HistoryEntry,
  type Moment,
  type TransitionRun,
  checkTransition,
  runTransition,
  versionOf,
} from "@quorate/machine";
import { fingerprintOf } from "./fingerprint.ts";
import { type StoredCheck, checkerOf, migrateAndCheck } from "./stored-check.ts";
import type { Start } from "./transition-result.ts";

/** The description of a machine whose code may run in another process. */
export interface MachineFacts {
  readonly name: string;
  readonly initial: unknown;
  /** Names of the transitions, and whether each takes an input. */
  readonly transitions: Readonly<Record<string, boolean>>;
  /** The transitions that only alarms, messages and effect results may call. */
  readonly internal?: readonly string[];
  /** Whether the machine can check stored states and pending calls against its code. */
  readonly hasChecker?: true;
  readonly fingerprint: string;
  readonly version: number;
  readonly history?: AnyMachine["history"];
}

/**
 * A transition and its JSON input. A step of a `run` job also has the time, the random seed and the user id of its
 * operation, and the effect or recurring alarm that calls it. A step of a `check` job has the machine version of its
 * input, if that is an earlier one. In a `run` job, that version marks an input that has not been validated yet.
 */
export type Step = readonly [
  transition: string,
  input?: string | null,
  now?: number | null,
  seed?: number | null,
  by?: string | null,
  effect?: NonNullable<Moment["effect"]> | null,
  inputVersion?: number | null,
  alarm?: AlarmRun | null,
  trace?: string | undefined,
  caller?: StepCaller,
];

/** The cause of a step that no client called. A message always has it, and other steps only for the history. */
export interface StepCaller extends Pick<HistoryEntry, "cause" | "source"> {
  /** The redacted values that the alarm, message or result carries. */
  readonly secrets?: readonly string[];
}

export function secretsOf(step: Step): readonly string[] {
  return step[9]?.secrets ?? [];
}

export function hasStepCaller(step: Step): boolean {
  return step[9] !== undefined;
}

export function withStepCaller(step: Step, caller: StepCaller): Step {
  return Object.assign([], step, { 9: caller });
}

/** Describes a repair for the history. */
export function repairStepOf(action: string, now: number, by: string | undefined, source?: string): Step {
  return withStepCaller(stepOf(action, undefined, { now, seed: 0 }, by), { cause: "repair", source });
}

/** A job for a machine runner: inputs to validate, or transitions to run in sequence. */
export type Job =
  | { readonly kind: "check"; readonly machine: string; readonly steps: readonly Step[] }
  | {
      readonly kind: "run";
      readonly machine: string;
      readonly id: string;
      /** The state as JSON; undefined for the initial state. */
      readonly state: string | undefined;
      /** The version of the machine that wrote the state. */
      readonly version: number;
      readonly steps: readonly Step[];
    };

/** The results of a job in order: as many as there was time for, and at least one. */
export type Done =
  | { readonly kind: "checked"; readonly results: readonly Checked[] }
  | { readonly kind: "ran"; readonly results: readonly TransitionRun[] };

/** The result of validating an input. 0 stands for the common case of an input that is valid and unchanged. */
export type Checked = CheckedText | 0;

/** The result of validating an input, with the input as JSON. */
export type CheckedText =
  Exclude<CheckedTransition, { readonly kind: "ok" }> | { readonly kind: "ok"; readonly input: string | undefined };

/** A step that only migrates the state to the current machine version. It may have a {@link StoredCheck} as its input. */
export const migration: Step = [""];

/** Builds a transition call for a runner. JSON has no undefined, so a missing input is omitted or null. */
export function stepOf(transition: string, input: string | undefined, moment?: Moment, by?: string): Step {
  if (moment?.alarm !== undefined)
    return [transition, input ?? null, moment.now, moment.seed, by ?? null, null, null, moment.alarm];
  if (moment?.effect !== undefined)
    return [transition, input ?? null, moment.now, moment.seed, by ?? null, moment.effect];
  if (moment !== undefined && by !== undefined) return [transition, input ?? null, moment.now, moment.seed, by];
  if (moment !== undefined) return [transition, input ?? null, moment.now, moment.seed];
  return input === undefined ? [transition] : [transition, input];
}

/** A step whose input is to be validated. With `inputVersion`, it is migrated first. */
export function checkStepOf(transition: string, input: string | undefined, inputVersion: number | undefined): Step {
  const step = stepOf(transition, input);
  return inputVersion === undefined ? step : withUncheckedInput(step, inputVersion);
}

/** Marks the input of a step, which is written for this machine version, for validation by {@link runStep}. */
export function withUncheckedInput(step: Step, inputVersion: number): Step {
  return Object.assign([], step, { 6: inputVersion });
}

/** The result of a step whose unchecked input is invalid. A `check` job tells why. */
const invalidInput = { kind: "rejected", message: "invalid input", isInvalidInput: true } as const;

/** Runs a step of a `run` job on the instance `id`. */
export function runStep(machine: AnyMachine, id: string, step: Step, { state, version }: Start): TransitionRun {
  const [transition, given, , , , , inputVersion] = step;
  if (transition === migration[0] && state !== undefined) {
    return migrateAndCheck(machine, state, version, given ? (JSON.parse(given) as StoredCheck) : undefined);
  }
  let input = given ?? undefined;
  if (typeof inputVersion === "number") {
    const value: unknown = input === undefined ? undefined : JSON.parse(input);
    const check = serializeCheckResult(checkTransition(machine, transition, value, inputVersion));
    if (check.kind !== "ok") return invalidInput;
    input = check.input;
  }
  return runTransition(machine, transition, state, input, momentOf(step, id), version);
}

/** Returns the time, random seed and source effect or alarm of a step that runs on the instance `id`. */
export function momentOf([, , now, seed, , effect, , alarm, , caller]: Step, id: string): Moment | undefined {
  if (typeof now !== "number" || typeof seed !== "number") return undefined;
  if (alarm) return { now, seed, id, alarm };
  if (caller?.cause === "message") return { now, seed, id, isMessage: true };
  return effect ? { now, seed, id, effect } : { now, seed, id };
}

/** Identifies the operation that a step belongs to. */
export function operationIdOf([, , now, seed]: Step): string {
  return `${now ?? 0}.${seed ?? 0}`;
}

/** The id of the user who requested the step, if authentication is enabled. */
export function authorOf([, , , , by]: Step): { readonly by?: string } {
  return typeof by === "string" ? { by } : {};
}

/** Serializes the validated input. */
export function serializeCheckResult(check: CheckedTransition): CheckedText {
  if (check.kind !== "ok") return check;
  return { kind: "ok", input: check.input === undefined ? undefined : JSON.stringify(check.input) };
}

/** Describes a machine without running it. */
export function describeMachine(machine: AnyMachine): MachineFacts {
  const { name, initial, transitions } = machine;
  const inputs = Object.entries(transitions).map(([transition, { input }]) => [transition, input !== undefined]);
  return {
    name,
    initial,
    transitions: Object.fromEntries(inputs) as Record<string, boolean>,
    internal: Object.keys(transitions).filter((transition) => transitions[transition]?.internal === true),
    ...(checkerOf(machine) && { hasChecker: true }),
    fingerprint: fingerprintOf(machine),
    version: versionOf(machine),
    ...(machine.history !== undefined && { history: machine.history }),
  };
}
