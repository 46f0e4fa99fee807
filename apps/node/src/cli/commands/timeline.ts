import { isDeepStrictEqual } from "node:util";
import type { HistoryCrash, HistoryEntry, HistoryWork, InstanceHistory } from "@quorate/machine";
import { type Rows, escapeControls } from "../output.ts";

// Formats the history of an instance for reading. Only the JSON output is complete.

const valueLengthMax = 200;
const changesMax = 20;

/** A heading for each entry, followed by its input, its changes of the state and its work. */
export function formatTimeline(history: InstanceHistory): string {
  return describeEntries(history)
    .flatMap(({ heading, details }) => [heading.join("  "), ...details.map((line) => `    ${line}`)])
    .map((line) => `${escapeControls(line)}\n`)
    .join("");
}

export function timelineRows(history: InstanceHistory): Rows {
  return {
    columns: ["ENTRY", "TIME", "TRANSITION", "CAUSE", "CODE", "DETAILS"],
    rows: describeEntries(history).flatMap(({ heading, details: [first = "", ...others] }) => [
      [...heading, first],
      ...others.map((line) => [...heading.map(() => ""), line]),
    ]),
  };
}

function describeEntries({ start, entries, crashes = [], stateFields }: InstanceHistory) {
  const visible = (state: unknown): unknown =>
    stateFields && state
      ? Object.fromEntries(Object.entries(state).filter(([key]) => stateFields.includes(key)))
      : state;
  const applied = entries.map((entry, index) => {
    const { sequence, work, moreWork, isDeleted, failure, repeats } = { ...entry, ...entry.display };
    return {
      position: sequence,
      heading: describeHeading(`#${sequence}`, entry),
      details: [
        ...describeInput(entry),
        ...(failure
          ? [`error: ${failure.message} [${failure.reason}]`]
          : describeState(visible(index === 0 ? start : entries[index - 1]?.state), visible(entry.state))),
        ...work.map(describeWork),
        ...(moreWork === undefined ? [] : [`more work: ${moreWork} not recorded`]),
        ...(isDeleted ? ["deletes the instance"] : []),
        ...(repeats
          ? [`occurred ${repeats.count + 1} times, last at ${new Date(repeats.lastAtMs).toISOString()}`]
          : []),
      ],
    };
  });
  const thrown = crashes.map((crash) => ({
    position: crash.after,
    heading: describeHeading("crash", crash),
    details: [...describeInput(crash), ...`threw: ${crash.stack ?? crash.message}`.split("\n")],
  }));
  return [...applied, ...thrown].toSorted((one, other) => one.position - other.position);
}

function describeHeading(number: string, step: HistoryEntry | HistoryCrash): readonly string[] {
  const shown = { ...step, ...step.display };
  const { atMs, transition, version, fingerprint } = shown;
  return [
    number,
    new Date(atMs).toISOString(),
    transition,
    describeCause(shown),
    `version ${version} (${fingerprint})`,
  ];
}

function describeCause({
  cause,
  source,
  user,
  failure,
}: Pick<HistoryEntry, "cause" | "source" | "user" | "failure">): string {
  if (cause === "user") return user === undefined ? "call" : `call by ${user}`;
  const link = { alarm: "", effect: "", message: "from ", repair: "of effect " }[cause];
  const subject = failure ? `of ${failure.kind === "message" ? "message to" : failure.kind} ` : `${cause} ${link}`;
  const origin = source === undefined ? cause : subject + source;
  return user === undefined ? origin : `${origin} ${cause === "repair" ? "by" : "as"} ${user}`;
}

function describeInput({ input, omitted }: HistoryEntry | HistoryCrash): readonly string[] {
  if (input !== undefined) return [`input: ${formatValue(input)}`];
  return omitted === undefined ? [] : [`input: (${omitted === "redacted" ? omitted : "too large to record"})`];
}

function describeState(before: unknown, after: unknown): readonly string[] {
  if (after === undefined) return ["state: (not kept)"];
  if (before === undefined) return [`state: ${formatValue(after)}`];
  const changes = describeChanges("state", before, after);
  if (changes.length <= changesMax) return changes;
  return [...changes.slice(0, changesMax), `more changes: ${changes.length - changesMax} not shown`];
}

function describeChanges(path: string, before: unknown, after: unknown): readonly string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!(before instanceof Object && after instanceof Object) || Array.isArray(before) !== Array.isArray(after))
    return [`${path}: ${formatValue(before)} -> ${formatValue(after)}`];
  const [old, now] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((key) =>
    describeChanges(Array.isArray(after) ? `${path}[${key}]` : `${path}.${key}`, old.get(key), now.get(key)),
  );
}

function describeWork({ kind, name, target }: HistoryWork): string {
  if (target === null) return `cancels ${kind} ${name}`;
  return `${{ alarm: "sets alarm", message: "sends message to", effect: "starts effect" }[kind]} ${name}: ${target}`;
}

function formatValue(value: unknown): string {
  const text = value === undefined ? "(none)" : JSON.stringify(value);
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax).toWellFormed()}...` : text;
}
