import { isDeepStrictEqual } from "node:util";
import {
  type AnyMachine,
  type HistoryCrash,
  type HistoryEntry,
  type InstanceHistory,
  type Json,
  type StateOf,
  type TransitionRun,
  checkTransition,
  migrated,
  runTransition,
  versionOf,
} from "@quorate/machine";
import { checkOptions } from "@quorate/primitives";
import { compareDigests, summarizeWork } from "@quorate/services/internal";

/** The options of {@link replay}. */
export interface ReplayOptions {
  /** Inputs to use instead of the recorded ones, by `sequence`. An entry whose input was omitted runs only with one. */
  readonly inputs?: Readonly<Record<number, Json>> | undefined;
  /** The same for the crashes of the history, by index. */
  readonly crashInputs?: Readonly<Record<number, Json>> | undefined;
}

/** The result of {@link replay}. */
export interface Replay<State = unknown> {
  /** One for each entry of the history. */
  readonly steps: readonly ReplayStep<State>[];
  /** The state after the last step. */
  readonly state: State | undefined;
  /** The first step with another state, output, alarm, message or effect. It does not cover what is `unchecked`. */
  readonly difference: ReplayDifference | undefined;
  /** The transitions that could not be compared completely, with the reasons. `replay` always sets it. */
  readonly unchecked?: readonly ReplayDifference[];
  /** One for each crash of the history. `replay` always sets it. */
  readonly crashes?: readonly ReplayCrash[];
}

/** A transition that threw an error, and the result of the local code. */
export interface ReplayCrash {
  readonly crash: HistoryCrash;
  /** A rejection with the local stack trace, unless the bug is fixed. Absent if the transition was skipped. */
  readonly result?: TransitionRun;
  readonly skipped?: "input-omitted" | "state-unknown";
}

/** One entry of a history, and the result of the local code. */
export interface ReplayStep<State = unknown> {
  readonly entry: HistoryEntry;
  /** The state afterwards, if it is known. */
  readonly state: State | undefined;
  /** What the local transition returned, with its output and the inputs of its work as JSON text. */
  readonly result?: TransitionRun;
  /** Why no transition ran. The recorded state is then used, unless the entry is a repair that kept the state. */
  readonly skipped?: "repair" | "input-omitted" | "state-unknown";
}

/** Where the local code departs from a history. */
export interface ReplayDifference {
  readonly sequence: number;
  readonly transition: string;
  /** Names the step, and the first value that differs or the rejection. */
  readonly message: string;
}

/** `state` is undefined if it is unknown, and null before the instance is created. */
interface Outcome extends Pick<ReplayStep, "skipped" | "result">, Comparison {
  readonly state: string | null | undefined;
}

/** With `isGiven`, the input comes from the options, and has not been validated. */
type Call<Recorded = HistoryEntry | HistoryCrash> = Recorded & { readonly isGiven?: boolean };

/**
 * Runs the transitions of a history with their recorded inputs, times and random seeds, each on the result of the
 * previous one. States and inputs of earlier versions are migrated. No alarm, message or effect runs. Throws a TypeError
 * if the history is empty, belongs to another machine or to a later version, or has only transitions that cannot be checked.
 */
export function replay<Machine extends AnyMachine>(
  machine: Machine,
  history: InstanceHistory,
  options: ReplayOptions = {},
): Replay<StateOf<Machine>> {
  checkOptions(options, { inputs: true, crashInputs: true });
  const { inputs = {}, crashInputs = {} } = options;
  checkHistory(machine, history);
  const { isCreated, version = 1, previousVersion = version } = history.entries[0] ?? {};
  let before: Outcome = isCreated ? { state: null } : migrate(machine, history.start, previousVersion);
  const hasStart = before.state !== undefined;
  let difference: ReplayDifference | undefined;
  const unchecked: ReplayDifference[] = [];
  const steps = history.entries.map((entry): ReplayStep<StateOf<Machine>> => {
    const { sequence, transition } = entry;
    const describe = (text: string) => ({ sequence, transition, message: `step ${sequence} (${transition}): ${text}` });
    const outcome = runEntry(machine, history.id, withInput(entry, inputs, sequence), before.state);
    const problem = before.problem ?? outcome.problem;
    if (problem !== undefined) difference ??= describe(problem);
    before = outcome;
    const { state, skipped, result, gaps = [] } = outcome;
    if (gaps.length > 0) unchecked.push(describe(gaps.join("; ")));
    return {
      entry,
      state: state ? (JSON.parse(state) as StateOf<Machine>) : undefined,
      ...(skipped && { skipped }),
      ...(result && { result }),
    };
  });
  const crashes = (history.crashes ?? []).map((crash, index) =>
    Object.assign({ crash }, runCrash(machine, history, withInput(crash, crashInputs, index))),
  );
  if (difference === undefined && crashes.every(({ skipped }) => skipped !== undefined))
    requireCheckedStep(steps, hasStart);
  return { steps, state: steps.at(-1)?.state, difference, unchecked, crashes };
}

function withInput<Recorded extends object>(
  recorded: Recorded,
  inputs: Readonly<Record<number, Json>>,
  key: number,
): Call<Recorded> {
  return Object.hasOwn(inputs, key) ? { ...recorded, input: inputs[key], omitted: undefined, isGiven: true } : recorded;
}

/** A test that expects no difference would otherwise pass with any code. */
function requireCheckedStep(steps: readonly ReplayStep[], hasStart: boolean): void {
  if (steps.length === 0)
    throw new TypeError(
      "no crash of the history can be replayed; its state was not kept, or its input must be passed in the option crashInputs",
    );
  if (steps.every(({ skipped }) => skipped === "repair")) return;
  const ran = steps.filter(({ skipped }) => skipped === undefined);
  if (ran.some(({ entry }) => entry.state !== undefined || entry.work.length > 0 || entry.isDeleted)) return;
  const omitted = steps.find(
    ({ skipped }, index) =>
      skipped === "input-omitted" && (index === 0 ? hasStart : steps[index - 1]?.state !== undefined),
  )?.entry;
  const cause = omitted
    ? `pass the input of step ${omitted.sequence} (${omitted.transition}) in the option inputs`
    : "its earlier states were not kept";
  throw new TypeError(`no transition of the history can be replayed; ${cause}`);
}

function checkHistory(machine: AnyMachine, history: InstanceHistory): void {
  if (!Array.isArray(Reflect.get(Object(history), "entries")))
    throw new TypeError("history must be the parsed output of `quorate history --json`");
  if (history.machine !== machine.name)
    throw new TypeError(`history must belong to state machine ${machine.name}, got ${history.machine}`);
  if (history.entries.length === 0 && (history.crashes ?? []).length === 0)
    throw new TypeError(`the history is empty; set the option history of state machine ${machine.name}`);
  // A crash may come from a version that was rolled back before it wrote anything.
  const newest = Math.max(...history.entries.map(({ version }) => version));
  if (newest <= versionOf(machine)) return;
  throw new TypeError(`the machine's version must be at least ${newest} for this history, got ${versionOf(machine)}`);
}

function runCrash(
  machine: AnyMachine,
  { id, entries }: InstanceHistory,
  crash: Call<HistoryCrash>,
): Omit<ReplayCrash, "crash"> {
  if (crash.omitted !== undefined) return { skipped: "input-omitted" };
  const { before = entries.find(({ sequence }) => sequence === crash.after)?.state } = crash;
  if (crash.wasAbsent) return { result: runRecorded(machine, id, crash, undefined).result };
  if (before === undefined) return { skipped: "state-unknown" };
  const start = migrated(machine, JSON.stringify(before), crash.previousVersion ?? crash.version);
  return { result: start.kind === "rejected" ? start : runRecorded(machine, id, crash, start.state).result };
}

function runEntry(machine: AnyMachine, id: string, entry: Call<HistoryEntry>, state: Outcome["state"]): Outcome {
  const recorded = migrate(machine, entry.state, entry.version);
  if (entry.cause === "repair") {
    const isReplaced = state === undefined || entry.transition === "replace-state" || entry.transition === "restore";
    return { ...(isReplaced ? recorded : { state }), skipped: "repair" };
  }
  if (entry.omitted !== undefined)
    return {
      ...recorded,
      skipped: "input-omitted",
      gaps: ["the input was not recorded; pass one in the option inputs"],
    };
  if (state === undefined) return { ...recorded, skipped: "state-unknown", gaps: ["the previous state was not kept"] };
  const { result, sources = [] } = runRecorded(machine, id, entry, state ?? undefined);
  if (result.kind === "rejected") return { state, result, problem: `rejected: ${result.message}` };
  const after = result.state ?? state ?? JSON.stringify(machine.initial);
  const problem = recorded.state
    ? findDifference("state", JSON.parse(recorded.state), JSON.parse(after))
    : recorded.problem;
  const { problem: other, gaps = [] } = compareResult(entry, result, sources, entry.version < versionOf(machine));
  const missing = entry.state === undefined ? ["the resulting state was not kept"] : [];
  return { state: after, result, problem: problem ?? other, gaps: [...missing, ...gaps] };
}

/** `sources` are the JSON texts that the transition received. */
function runRecorded(
  machine: AnyMachine,
  id: string,
  entry: Call,
  state: string | undefined,
): { readonly result: TransitionRun; readonly sources?: readonly (string | undefined)[] } {
  const { transition, atMs: now, seed, alarm, version, isGiven = false } = entry;
  const check = checkTransition(
    machine,
    transition,
    structuredClone(entry.input),
    isGiven ? versionOf(machine) : version,
  );
  if (check.kind === "unknown-transition")
    return { result: { kind: "rejected", message: "the machine has no such transition" } };
  // A schema may transform its input, so an input that was recorded after validation must not pass through it again.
  const isMigrated = version < versionOf(machine) && machine.transitions[transition]?.migrateInput !== undefined;
  const valid = !isGiven && !isMigrated ? ({ kind: "ok", input: entry.input } as const) : check;
  if (valid.kind !== "ok") return { result: { kind: "rejected", message: `invalid input: ${valid.message}` } };
  const earlier = version < versionOf(machine) && { version };
  const effect = entry.effect && { ...earlier, ...entry.effect, meta: JSON.stringify(entry.effect.meta) };
  const input = JSON.stringify(valid.input);
  const isMessage = entry.cause === "message";
  const result = runTransition(machine, transition, state, input, { now, seed, id, effect, alarm, isMessage });
  return { result, sources: [input, state, effect?.meta] };
}

function migrate(machine: AnyMachine, state: Json | undefined, version: number): Outcome {
  const result = state === undefined ? undefined : migrated(machine, JSON.stringify(state), version);
  return result?.kind === "rejected" ? { state: undefined, problem: result.message } : { state: result?.state };
}

// Compares the result of a local transition with a history entry.

/** The first difference, and what could not be compared. */
interface Comparison {
  readonly problem?: string | undefined;
  readonly gaps?: readonly string[];
}

const shownLengthMax = 200;

/**
 * Compares the output and the work. `sources` are the JSON texts that the transition received. With `isOlder`, an earlier
 * version of the machine recorded the entry, whose work may have had another format.
 */
function compareResult(
  entry: HistoryEntry,
  result: TransitionRun & { kind: "applied" },
  sources: readonly (string | undefined)[],
  isOlder: boolean,
): Comparison {
  const problem = findWorkDifference(entry, result);
  if (entry.digests === undefined)
    return { problem, gaps: ["the output and the details of the work were not recorded"] };
  const { different, withheld } = compareDigests(entry.digests, result, sources);
  const gaps = withheld.map((part) => `${part} may contain a redacted value`);
  const differences = different.map(([part, value]) => `${part} is ${show(value)}, but the history has another value`);
  if (!isOlder) return { problem: problem ?? differences[0], gaps };
  return {
    problem,
    gaps: [...gaps, ...differences.map((text) => `${text} in the format of version ${entry.version}`)],
  };
}

function findWorkDifference(
  { work, moreWork, isDeleted }: HistoryEntry,
  result: TransitionRun & { kind: "applied" },
): string | undefined {
  // Whether an effect with `ifPending: "keep"` starts depends on the pending work, which the history does not have.
  const wasStarted = (name: string): boolean => work.some((each) => each.kind === "effect" && each.name === name);
  const all = summarizeWork(result).filter(
    ({ kind, name }) => kind !== "effect" || result.effects?.[name]?.ifPending !== "keep" || wasStarted(name),
  );
  return (
    findDifference("delete", isDeleted === true, result.isDeleted === true) ??
    findDifference("work", work, moreWork === undefined ? all : all.slice(0, work.length)) ??
    findDifference("work.length", work.length + (moreWork ?? 0), all.length)
  );
}

/** Describes the first value that differs. */
function findDifference(path: string, recorded: unknown, actual: unknown): string | undefined {
  if (isDeepStrictEqual(recorded, actual)) return undefined;
  if (recorded instanceof Object && actual instanceof Object && Array.isArray(recorded) === Array.isArray(actual)) {
    const [one, other] = [new Map(Object.entries(recorded)), new Map(Object.entries(actual))];
    for (const key of new Set([...one.keys(), ...other.keys()])) {
      const found = findDifference(
        Array.isArray(actual) ? `${path}[${key}]` : `${path}.${key}`,
        one.get(key),
        other.get(key),
      );
      if (found !== undefined) return found;
    }
    return undefined;
  }
  return `${path} is ${show(actual)}, but the history has ${show(recorded)}`;
}

function show(value: unknown): string {
  const text = value === undefined ? "nothing" : JSON.stringify(value);
  return text.length > shownLengthMax ? `${text.slice(0, shownLengthMax)}…` : text;
}
