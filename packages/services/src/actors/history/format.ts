import type { HistoryEntry, HistoryOptions, HistoryWork, InstanceHistory, TransitionWork } from "@quorate/machine";
import { type ReadOptions, type StoredCall, decodeCall, parseField, redactCall } from "./call.ts";
import type { Marks } from "./copies.ts";
import { type Delta, applyDelta } from "./delta.ts";
import { erasesSecret } from "./redact.ts";

// The stored form of an instance's history (R40): JSON arrays, one per line, so that a write parses only the last.

/** The fields that most entries lack. */
export interface Details
  extends Pick<
      HistoryEntry,
      "previousVersion" | "moreWork" | "isCreated" | "isDeleted" | "digests" | "failure" | "repeats"
    >,
    Omit<StoredCall, "input"> {
  /** Background work that changed nothing. Its repetitions are only counted. */
  readonly isIdle?: true | undefined;
  /** The labels of the started effects that differ from both their name and their type. */
  readonly labels?: readonly (readonly [name: string, label: string])[] | undefined;
  readonly work?: readonly (readonly [HistoryWork["kind"], HistoryWork["name"], HistoryWork["target"]])[] | undefined;
}

/** An entry before it is numbered. */
export interface NewEntry extends Pick<HistoryEntry, "atMs" | "seed" | "transition" | "version" | "fingerprint"> {
  /** As JSON. */
  readonly input: string | null;
  /** Builds the previous state from the one after this entry. Null if there was none, or if it is not kept. */
  readonly undo: Delta | null;
  readonly details: Details;
  /** Set by the entry that creates the instance. It tells the instance from earlier ones with the same ID. */
  readonly incarnation?: number | undefined;
  /** The redacted values that the state after this entry has under other names. */
  readonly marks?: Marks | undefined;
}

/**
 * The last line. Every write carries the whole history, so an earlier line is relative to its successor: it has the time
 * until that, no sequence, incarnation or marks, and none of the trailing fields that are equal.
 */
type Line = readonly [
  atMs: number,
  seed: number,
  undo: NewEntry["undo"],
  input: NewEntry["input"],
  transition: string,
  details: Details,
  fingerprint: string,
  version: number,
  sequence: number,
  incarnation?: number | null,
  marks?: Marks,
];

const [undoIndex, detailsIndex, sequenceIndex, incarnationIndex, marksIndex] = [2, 5, 8, 9, 10] as const;
export const defaultBytes: number = 32 * 1024;
const separator = ",\n";
export const fingerprintLength = 8;
/** The total size of the states in a decoded history. Standard gRPC clients reject messages above 4 MiB. */
const statesBytesMax = 3 * 1024 * 1024;

/** Appends an entry, and drops the oldest ones that exceed the limits. */
export function appendEntry(
  history: string | undefined,
  entry: NewEntry,
  { entries = 20, bytes = defaultBytes }: HistoryOptions,
): string {
  if (history === undefined) return encodeWithin(1, entry, bytes / 2).text;
  const lines =
    (entry.details.isIdle && absorbIdle(history, encodeWithin(0, entry, bytes / 2).line, entries / 2)) ??
    appendLine(history, entry, bytes / 2);
  const kept = lines.slice(-entries);
  const joined = kept.join(separator);
  let start = 0;
  for (let index = 0, excess = Buffer.byteLength(joined) - bytes; excess > 0 && index < kept.length - 1; index++) {
    const dropped = kept[index] + separator;
    excess -= Buffer.byteLength(dropped);
    start += dropped.length;
  }
  return joined.slice(start);
}

function appendLine(history: string, entry: NewEntry, bytesMax: number): readonly string[] {
  const lines = history.split(separator);
  const previous = JSON.parse(lines.pop() ?? "") as Line;
  const incarnation = entry.incarnation ?? previous[incarnationIndex] ?? undefined;
  const { line, text } = encodeWithin(previous[sequenceIndex] + 1, { ...entry, incarnation }, bytesMax);
  lines.push(JSON.stringify(toRelative(previous, line)), text);
  return lines;
}

/**
 * Counts an idle line as a repetition of an equal one since the last change. Omits that of an alarm if there are
 * `idleMax` others. Returns the resulting lines, or undefined if the line must be appended.
 */
function absorbIdle(history: string, line: Line, idleMax: number): readonly string[] | undefined {
  const lines = parseLines(history);
  const end = lines.findIndex((each) => !each[detailsIndex].isIdle);
  const idle = end < 0 ? lines : lines.slice(0, end);
  const key = repetitionKey(line);
  const first = idle.find((each) => repetitionKey(each) === key);
  if (first === undefined)
    return line[detailsIndex].cause === "alarm" && idle.length >= idleMax ? history.split(separator) : undefined;
  const repeats = { count: (first[detailsIndex].repeats?.count ?? 0) + 1, lastAtMs: line[0] };
  const counted: Line = Object.assign([], first, { [detailsIndex]: { ...first[detailsIndex], repeats } });
  return lines
    .with(lines.indexOf(first), counted)
    .map((each, index, all) => JSON.stringify(index === 0 ? each : toRelative(each, all[index - 1] as Line)))
    .toReversed();
}

function repetitionKey([, , , input, transition, { cause, source, by, failure }, fingerprint]: Line): string {
  return JSON.stringify([input, transition, cause, source, by, failure?.kind, failure?.reason, fingerprint]);
}

function toRelative(line: Line, next: Line): readonly unknown[] {
  const isEqual = (index: number): boolean =>
    line[index] === next[index] ||
    (typeof line[index] === "object" && JSON.stringify(line[index]) === JSON.stringify(next[index]));
  let last = sequenceIndex - 1;
  while (last > undoIndex && isEqual(last)) last--;
  return [next[0] - line[0], ...line.slice(1, last + 1)];
}

/** Returns the complete lines, newest first. */
function parseLines(history: string): readonly Line[] {
  let next: Line | undefined;
  return (JSON.parse(`[${history}]`) as Line[]).toReversed().map((line) => {
    const absolute = next && { 0: next[0] - line[0], [sequenceIndex]: next[sequenceIndex] - 1 };
    return (next = Object.assign([], next, line, absolute));
  });
}

export function lastEntryOf(history: string | undefined): string | undefined {
  return history?.slice(history.lastIndexOf("\n") + 1);
}

function lastLineOf(history: string | undefined): Line | undefined {
  const last = lastEntryOf(history);
  return last === undefined ? undefined : (JSON.parse(last) as Line);
}

/** The sequence of the last entry, or 0. */
export function lastSequenceOf(history: string | undefined): number {
  return lastLineOf(history)?.[sequenceIndex] ?? 0;
}

export function incarnationOf(history: string | undefined): number | undefined {
  return lastLineOf(history)?.[incarnationIndex] ?? undefined;
}

/** The marks of the stored state. Only a line that has some ends with an array, so no other is parsed. */
export function stateMarksOf(history: string | undefined): Marks | undefined {
  return history?.endsWith("]]") ? lastLineOf(history)?.[marksIndex] : undefined;
}

/** Removes the deltas of all entries, so that nothing remains of the earlier states. */
export function withoutStates(history: string | undefined): string | undefined {
  return (
    history &&
    (JSON.parse(`[${history}]`) as Line[]).map((line) => JSON.stringify(line.with(undoIndex, null))).join(separator)
  );
}

/** Omits the largest parts of an entry until it fits, so that one entry cannot displace all others. */
function encodeWithin(
  sequence: number,
  entry: NewEntry,
  bytesMax: number,
): { readonly line: Line; readonly text: string } {
  const { atMs, seed, transition, version, fingerprint, input, undo, details, incarnation, marks } = entry;
  const unmarked = incarnation === undefined ? ([] as const) : ([incarnation] as const);
  const line: Line = [
    atMs,
    seed,
    undo,
    input,
    transition,
    details,
    fingerprint.slice(0, fingerprintLength),
    version,
    sequence,
    ...(marks === undefined ? unmarked : ([incarnation ?? null, marks] as const)),
  ];
  const text = JSON.stringify(line);
  if (Buffer.byteLength(text) <= bytesMax) return { line, text };
  const { work, moreWork = 0, effect, alarm, source, labels, digests, failure } = details;
  const reductions: (readonly [part: unknown, rest: Partial<NewEntry>])[] = [
    [input, { input: null, details: { ...details, omitted: "too-large" } }],
    [undo, { undo: null }],
    [work, { details: { ...details, work: undefined, moreWork: moreWork + (work?.length ?? 0) } }],
    [effect ?? alarm, { details: { ...details, effect: undefined, alarm: undefined, omitted: "too-large" } }],
    [source, { details: { ...details, source: undefined } }],
    [labels, { details: { ...details, labels: undefined } }],
    [digests, { details: { ...details, digests: undefined } }],
    [failure?.message || undefined, { details: { ...details, failure: failure && { ...failure, message: "" } } }],
  ];
  const [largest] = reductions
    .filter(([part]) => part !== null && part !== undefined)
    .map(([part, rest]) => ({ length: JSON.stringify(part).length, rest }))
    .toSorted((one, other) => other.length - one.length);
  return largest === undefined ? { line, text } : encodeWithin(sequence, { ...entry, ...largest.rest }, bytesMax);
}

/** Decodes a history, and derives the states of its entries from the last one. */
export function decodeHistory(
  history: string | undefined,
  lastState: string | undefined,
  options: ReadOptions,
): Pick<InstanceHistory, "start" | "entries"> & { readonly labels: ReadonlyMap<string, string> } {
  const lines = history === undefined ? [] : parseLines(history);
  let [state, bytes] = [history && lastState, Buffer.byteLength(lastState ?? "")];
  const entries = lines.map((line): HistoryEntry => {
    const [atMs, seed, undo, input, transition, details, fingerprint, version, sequence] = line;
    const { work = [], digests, isIdle: _, labels: _labels, ...others } = details;
    const after = state;
    state = after === undefined || undo === null ? undefined : applyDelta(after, undo);
    if ((bytes += Buffer.byteLength(state ?? "")) > statesBytesMax) state = undefined;
    if (state !== undefined && erasesSecret(state, after, options)) state = undefined;
    const stored = { ...others, input: input ?? undefined };
    const call = redactCall(stored, options);
    return {
      sequence,
      atMs,
      transition,
      ...decodeCall(call, options),
      version,
      fingerprint,
      seed,
      work: work.map(([kind, name, target]) => ({ kind, name, target })),
      // Digests from before a field was redacted cover its value.
      ...(digests && call === stored && { digests }),
      ...parseField("state", after),
    };
  });
  const labels = new Map(lines.flatMap((line) => line[detailsIndex].labels ?? []));
  return { ...parseField("start", state), entries: entries.toReversed(), labels };
}

/** Lists the work of a transition without its inputs, which may hold what the history must redact. */
export function summarizeWork({ alarms = {}, effects = {}, send = [], invalid = [] }: TransitionWork): HistoryWork[] {
  return [
    ...Object.entries(effects).map(([name, each]) => ({ kind: "effect", name, target: each?.type ?? null }) as const),
    ...Object.entries(alarms).map(
      ([name, each]) => ({ kind: "alarm", name, target: each?.transition ?? null }) as const,
    ),
    ...send
      .filter((each) => !invalid.includes(each))
      .map(
        ({ machine, id, transition }) => ({ kind: "message", name: `${machine}/${id}`, target: transition }) as const,
      ),
  ];
}
