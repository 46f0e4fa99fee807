import { isDeepStrictEqual } from "node:util";
import {
  type AnyMachine,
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
import { summarizeWork } from "@quorate/services/internal";

/** The options of {@link replay}. */
export interface ReplayOptions {
  /** Inputs to use instead of the recorded ones, by `sequence`. An entry whose input was omitted runs only with one. */
  readonly inputs?: Readonly<Record<number, Json>> | undefined;
}

/** The result of {@link replay}. */
export interface Replay<State = unknown> {
  /** One for each entry of the history. */
  readonly steps: readonly ReplayStep<State>[];
  /** The state after the last step. */
  readonly state: State | undefined;
  /** The first step with another state, or other names or targets of its work. A history has no outputs or inputs of work. */
  readonly difference: ReplayDifference | undefined;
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
interface Outcome extends Pick<ReplayStep, "skipped" | "result"> {
  readonly state: string | null | undefined;
  readonly problem?: string | undefined;
}

/** With `isGiven`, the input comes from the options, and has not been validated. */
type Call = HistoryEntry & { readonly isGiven?: boolean };

const shownLengthMax = 200;

/**
 * Runs the transitions of a history with their recorded inputs, times and random seeds, each on the result of the
 * previous one. States and inputs of earlier versions are migrated. No alarm, message or effect runs. Throws a TypeError
 * if the history is empty, belongs to another machine or to a later version, or has only transitions that cannot run.
 */
export function replay<Machine extends AnyMachine>(
  machine: Machine,
  history: InstanceHistory,
  { inputs = {} }: ReplayOptions = {},
): Replay<StateOf<Machine>> {
  const { isCreated, version, previousVersion = version } = requireFirstEntry(machine, history);
  let before: Outcome = isCreated ? { state: null } : migrate(machine, history.start, previousVersion);
  let difference: ReplayDifference | undefined;
  const steps = history.entries.map((entry): ReplayStep<StateOf<Machine>> => {
    const { sequence, transition } = entry;
    const given = Object.hasOwn(inputs, sequence) && {
      input: inputs[sequence],
      omitted: undefined,
      isGiven: true,
    };
    const outcome = runEntry(machine, history.id, { ...entry, ...given }, before.state);
    const problem = before.problem ?? outcome.problem;
    if (problem !== undefined)
      difference ??= { sequence, transition, message: `step ${sequence} (${transition}): ${problem}` };
    before = outcome;
    const { state, skipped, result } = outcome;
    return {
      entry,
      state: state ? (JSON.parse(state) as StateOf<Machine>) : undefined,
      ...(skipped && { skipped }),
      ...(result && { result }),
    };
  });
  const omitted = steps.find(({ skipped }) => skipped === "input-omitted")?.entry;
  // A test that expects no difference would otherwise pass with any code.
  if (
    difference === undefined &&
    steps.every(({ skipped }) => skipped !== undefined) &&
    history.entries.some(({ cause }) => cause !== "repair")
  ) {
    const cause = omitted
      ? `pass the input of step ${omitted.sequence} (${omitted.transition}) in the option inputs`
      : "its earlier states were not kept";
    throw new TypeError(`no transition of the history can be replayed; ${cause}`);
  }
  return { steps, state: steps.at(-1)?.state, difference };
}

function requireFirstEntry(machine: AnyMachine, history: InstanceHistory): HistoryEntry {
  if (!Array.isArray(Reflect.get(Object(history), "entries")))
    throw new TypeError("history must be the parsed output of `quorate history --json`");
  const [first] = history.entries;
  if (history.machine !== machine.name)
    throw new TypeError(`history must belong to state machine ${machine.name}, got ${history.machine}`);
  if (first === undefined)
    throw new TypeError(`the history is empty; set the option history of state machine ${machine.name}`);
  const newest = Math.max(...history.entries.map(({ version }) => version));
  if (newest <= versionOf(machine)) return first;
  throw new TypeError(`the machine's version must be at least ${newest} for this history, got ${versionOf(machine)}`);
}

function runEntry(machine: AnyMachine, id: string, entry: Call, state: Outcome["state"]): Outcome {
  const recorded = migrate(machine, entry.state, entry.version);
  if (entry.cause === "repair") {
    const isReplaced = state === undefined || entry.transition === "replace-state" || entry.transition === "restore";
    return { ...(isReplaced ? recorded : { state }), skipped: "repair" };
  }
  if (entry.omitted !== undefined) return { ...recorded, skipped: "input-omitted" };
  if (state === undefined) return { ...recorded, skipped: "state-unknown" };
  const result = runRecorded(machine, id, entry, state ?? undefined);
  if (result.kind === "rejected") return { state, result, problem: `rejected: ${result.message}` };
  const after = result.state ?? state ?? JSON.stringify(machine.initial);
  const problem = recorded.state
    ? findDifference("state", JSON.parse(recorded.state), JSON.parse(after))
    : recorded.problem;
  return { state: after, result, problem: problem ?? findWorkDifference(entry, result) };
}

function runRecorded(machine: AnyMachine, id: string, entry: Call, state: string | undefined): TransitionRun {
  const { transition, atMs: now, seed, alarm, version, isGiven = false } = entry;
  const check = checkTransition(
    machine,
    transition,
    structuredClone(entry.input),
    isGiven ? versionOf(machine) : version,
  );
  if (check.kind === "unknown-transition") return { kind: "rejected", message: "the machine has no such transition" };
  // A schema may transform its input, so an input that was recorded after validation must not pass through it again.
  const isMigrated = version < versionOf(machine) && machine.transitions[transition]?.migrateInput !== undefined;
  const valid = !isGiven && !isMigrated ? ({ kind: "ok", input: entry.input } as const) : check;
  if (valid.kind !== "ok") return { kind: "rejected", message: `invalid input: ${valid.message}` };
  const earlier = version < versionOf(machine) && { version };
  const effect = entry.effect && { ...earlier, ...entry.effect, meta: JSON.stringify(entry.effect.meta) };
  return runTransition(machine, transition, state, JSON.stringify(valid.input), { now, seed, id, effect, alarm });
}

function migrate(machine: AnyMachine, state: Json | undefined, version: number): Outcome {
  const result = state === undefined ? undefined : migrated(machine, JSON.stringify(state), version);
  return result?.kind === "rejected" ? { state: undefined, problem: result.message } : { state: result?.state };
}

function findWorkDifference(
  { work, moreWork, isDeleted }: HistoryEntry,
  result: TransitionRun & { kind: "applied" },
): string | undefined {
  // Whether an effect with `ifPending` starts depends on the pending work, which the history does not have.
  const wasStarted = (name: string): boolean => work.some((each) => each.kind === "effect" && each.name === name);
  const all = summarizeWork(result).filter(
    ({ kind, name }) => kind !== "effect" || result.effects?.[name]?.ifPending === undefined || wasStarted(name),
  );
  return (
    findDifference("delete", isDeleted === true, result.isDeleted === true) ??
    findDifference("work", work, moreWork === undefined ? all : all.slice(0, work.length)) ??
    findDifference("work.length", work.length + (moreWork ?? 0), all.length)
  );
}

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
