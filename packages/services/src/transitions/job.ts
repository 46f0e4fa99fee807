import { type AnyMachine, type CheckedTransition, type Moment, type TransitionRun, versionOf } from "@quorate/machine";
import { fingerprintOf } from "./fingerprint.ts";

/** What a node knows of a machine whose code runs elsewhere. */
export interface MachineFacts {
  readonly name: string;
  readonly initial: unknown;
  /** Names of the transitions, and whether each takes an input. */
  readonly transitions: Readonly<Record<string, boolean>>;
  readonly fingerprint: string;
  readonly version: number;
}

/** A transition and its input, as a JSON text; to be run, it has the moment of its operation, too, and who asked for it. */
export type Step = readonly [transition: string, input?: string | null, now?: number, seed?: number, by?: string];

/** Work for the code of a machine: inputs to be checked, or transitions to be run one after the other. */
export type Job =
  | { readonly kind: "check"; readonly machine: string; readonly steps: readonly Step[] }
  | {
      readonly kind: "run";
      readonly machine: string;
      /** A JSON text; undefined for the initial one. */
      readonly state: string | undefined;
      /** Of the machine that wrote the state. */
      readonly version: number;
      readonly steps: readonly Step[];
    };

/** What came of a job: as many results as there was time for, in order, one at least. */
export type Done =
  | { readonly kind: "checked"; readonly results: readonly Checked[] }
  | { readonly kind: "ran"; readonly results: readonly TransitionRun[] };

/** 0 for an input that is well just as it is, as nearly all are. */
export type Checked = CheckedText | 0;

/** A checked input as the text in which it travels and is stored. */
export type CheckedText =
  | Exclude<CheckedTransition, { readonly kind: "ok" }>
  | { readonly kind: "ok"; readonly input: string | undefined };

/** In place of a transition: the state is only made one of the present version. */
export const migration: Step = [""];

/** JSON has no undefined: an input that is none is left out, or null. */
export function stepOf(transition: string, input: string | undefined, moment?: Moment, by?: string): Step {
  if (moment !== undefined && by !== undefined) return [transition, input ?? null, moment.now, moment.seed, by];
  if (moment !== undefined) return [transition, input ?? null, moment.now, moment.seed];
  return input === undefined ? [transition] : [transition, input];
}

export function momentOf([, , now, seed]: Step): Moment | undefined {
  return now === undefined || seed === undefined ? undefined : { now, seed };
}

/** Tells the operation of a step from all others. */
export function nameOf([, , now = 0, seed = 0]: Step): string {
  return `${now}.${seed}`;
}

/** The id of the user whose step it is, if anybody was asked. */
export function authorOf([, , , , by]: Step): { readonly by?: string } {
  return by === undefined ? {} : { by };
}

/** The text of a checked input. */
export function checkedText(check: CheckedTransition): CheckedText {
  if (check.kind !== "ok") return check;
  return { kind: "ok", input: check.input === undefined ? undefined : JSON.stringify(check.input) };
}

/** What is known of a machine without running it. */
export function factsOf(machine: AnyMachine): MachineFacts {
  const { name, initial, transitions } = machine;
  const inputs = Object.entries(transitions).map(([transition, { input }]) => [transition, input !== undefined]);
  return {
    name,
    initial,
    transitions: Object.fromEntries(inputs) as Record<string, boolean>,
    fingerprint: fingerprintOf(machine),
    version: versionOf(machine),
  };
}
