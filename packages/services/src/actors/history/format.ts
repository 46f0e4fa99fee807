import type { HistoryEntry, HistoryOptions, HistoryWork, Moment } from "@quorate/machine";
import { type Delta, applyDelta } from "./delta.ts";

// The stored form of an instance's history (R40): JSON arrays, one per line, so that a write parses only the last.

/** The fields that most entries lack. */
export interface Details
  extends Pick<HistoryEntry, "source" | "omitted" | "previousVersion" | "moreWork" | "isCreated" | "isDeleted">,
    Pick<Moment, "effect" | "alarm"> {
  /** Default: "user". */
  readonly cause?: HistoryEntry["cause"] | undefined;
  /** The ID of the user. */
  readonly by?: string | undefined;
  readonly work?: readonly (readonly [HistoryWork["kind"], HistoryWork["name"], HistoryWork["target"]])[] | undefined;
}

/** An entry before it is numbered. */
export interface NewEntry extends Pick<HistoryEntry, "atMs" | "seed" | "transition" | "version" | "fingerprint"> {
  /** As JSON. */
  readonly input: string | null;
  /** Builds the previous state from the one after this entry. Null if there was none, or if it is not kept. */
  readonly undo: Delta | null;
  readonly details: Details;
}

/**
 * The last line. Every write carries the whole history, so an earlier line is relative to its successor: it has the time
 * until that, no sequence, and none of the trailing fields that are equal.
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
];

const [undoIndex, sequenceIndex] = [2, 8] as const;
const separator = ",\n";
const fingerprintLength = 8;
/** The total size of the states in a decoded history. Standard gRPC clients reject messages above 4 MiB. */
const statesBytesMax = 3 * 1024 * 1024;

/** Appends an entry, and drops the oldest ones that exceed the limits. */
export function appendEntry(
  history: string | undefined,
  entry: NewEntry,
  { entries = 20, bytes = 32 * 1024 }: HistoryOptions,
): string {
  if (history === undefined) return encodeWithin(1, entry, bytes / 2).text;
  const lines = history.split(separator);
  const previous = JSON.parse(lines.pop() ?? "") as Line;
  const { line, text } = encodeWithin(previous[sequenceIndex] + 1, entry, bytes / 2);
  lines.push(JSON.stringify(toRelative(previous, line)), text);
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
  const { atMs, seed, transition, version, fingerprint, input, undo, details } = entry;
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
  ];
  const text = JSON.stringify(line);
  if (Buffer.byteLength(text) <= bytesMax) return { line, text };
  const { work, moreWork = 0, effect, alarm, source } = details;
  const reductions: (readonly [part: unknown, rest: Partial<NewEntry>])[] = [
    [input, { input: null, details: { ...details, omitted: "too-large" } }],
    [undo, { undo: null }],
    [work, { details: { ...details, work: undefined, moreWork: moreWork + (work?.length ?? 0) } }],
    [effect ?? alarm, { details: { ...details, effect: undefined, alarm: undefined, omitted: "too-large" } }],
    [source, { details: { ...details, source: undefined } }],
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
  nameOfUser: (id: string) => string,
): { readonly start?: HistoryEntry["state"]; readonly entries: readonly HistoryEntry[] } {
  if (history === undefined) return { entries: [] };
  let [state, bytes] = [lastState, Buffer.byteLength(lastState ?? "")];
  const entries = parseLines(history).map((line): HistoryEntry => {
    const [atMs, seed, undo, input, transition, details, fingerprint, version, sequence] = line;
    const { cause = "user", by, work = [], effect, ...others } = details;
    const after = state;
    state = after === undefined || undo === null ? undefined : applyDelta(after, undo);
    if ((bytes += Buffer.byteLength(state ?? "")) > statesBytesMax) state = undefined;
    return {
      sequence,
      atMs,
      cause,
      transition,
      ...parseField("input", input ?? undefined),
      ...(by !== undefined && { user: nameOfUser(by) }),
      ...others,
      ...(effect && { effect: { ...effect, ...parseField("meta", effect.meta) } as HistoryEntry["effect"] }),
      version,
      fingerprint,
      seed,
      work: work.map(([kind, name, target]) => ({ kind, name, target })),
      ...parseField("state", after),
    };
  });
  return { ...parseField("start", state), entries: entries.toReversed() };
}

function parseField(name: string, json: string | undefined): object {
  return json === undefined ? {} : { [name]: JSON.parse(json) as unknown };
}
