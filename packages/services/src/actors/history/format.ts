import type { HistoryEntry, HistoryOptions, HistoryWork, Moment } from "@quorate/machine";
import { type Delta, applyDelta } from "./delta.ts";

// The stored form of an instance's history (R40): JSON arrays, one per line, so that a write parses none of them.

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

type Line = readonly [
  sequence: number,
  atMs: number,
  seed: number,
  transition: string,
  version: number,
  fingerprint: string,
  input: NewEntry["input"],
  undo: NewEntry["undo"],
  details: Details,
];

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
  if (history === undefined) return encodeWithin(1, entry, bytes / 2);
  const sequence = sequenceAt(history, history.lastIndexOf("\n") + 1) + 1;
  const line = encodeWithin(sequence, entry, bytes / 2);
  let excessBytes = Buffer.byteLength(history) + separator.length + Buffer.byteLength(line) - bytes;
  let start = 0;
  while (excessBytes > 0 || sequence - sequenceAt(history, start) >= entries) {
    const next = history.indexOf("\n", start) + 1;
    if (next === 0) return line;
    excessBytes -= Buffer.byteLength(history.slice(start, next));
    start = next;
  }
  return history.slice(start) + separator + line;
}

export function lastEntryOf(history: string | undefined): string | undefined {
  return history?.slice(history.lastIndexOf("\n") + 1);
}

/** Removes the deltas of all entries, so that nothing remains of the earlier states. */
export function withoutStates(history: string | undefined): string | undefined {
  const undoIndex = 7;
  return (
    history &&
    (JSON.parse(`[${history}]`) as Line[]).map((line) => JSON.stringify(line.with(undoIndex, null))).join(separator)
  );
}

function sequenceAt(history: string, lineStart: number): number {
  return Number(history.slice(lineStart + 1, history.indexOf(",", lineStart)));
}

/** Omits the largest parts of an entry until it fits, so that one entry cannot displace all others. */
function encodeWithin(sequence: number, entry: NewEntry, bytesMax: number): string {
  const { atMs, seed, transition, version, fingerprint, input, undo, details } = entry;
  const line: Line = [
    sequence,
    atMs,
    seed,
    transition,
    version,
    fingerprint.slice(0, fingerprintLength),
    input,
    undo,
    details,
  ];
  const text = JSON.stringify(line);
  if (Buffer.byteLength(text) <= bytesMax) return text;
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
  return largest === undefined ? text : encodeWithin(sequence, { ...entry, ...largest.rest }, bytesMax);
}

/** Decodes a history, and derives the states of its entries from the last one. */
export function decodeHistory(
  history: string | undefined,
  lastState: string | undefined,
  nameOfUser: (id: string) => string,
): { readonly start?: HistoryEntry["state"]; readonly entries: readonly HistoryEntry[] } {
  if (history === undefined) return { entries: [] };
  let [state, bytes] = [lastState, Buffer.byteLength(lastState ?? "")];
  const entries = (JSON.parse(`[${history}]`) as Line[]).toReversed().map((line): HistoryEntry => {
    const [sequence, atMs, seed, transition, version, fingerprint, input, undo, details] = line;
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
