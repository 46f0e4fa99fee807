import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import type { Summary } from "@quorate/simulator";
import { emptySummary, mergeSummaries } from "@quorate/simulator/internal";
import { messageOf } from "@quorate/primitives";
import { FileError } from "../arguments.ts";

/** A range of seeds, [from, to). */
export type Range = readonly [from: number, to: number];

/**
 * The version of the progress file. Increment it when the file or the generation of plans changes, so that results of
 * different simulators are never combined.
 */
const format = 2;

/** The completed seed ranges, sorted and merged, and their summary. */
export interface Progress {
  readonly format: typeof format;
  readonly done: readonly Range[];
  readonly summary: Summary;
}

export const noProgress: Progress = { format, done: [], summary: emptySummary };

/** Reads the progress file, or returns {@link noProgress} if it does not exist. Throws a FileError if it is invalid. */
export function loadProgress(file: string): Progress {
  const text = withFileError(file, "read", () => (existsSync(file) ? readFileSync(file, "utf8") : undefined));
  if (text === undefined) return noProgress;
  const progress = parseJson(text);
  const problem = validateProgress(progress);
  if (problem === undefined) return progress as Progress;
  throw new FileError(`${file} is no progress of simulations: ${problem}; delete it, or give --resume another file`);
}

/** Writes the progress file atomically. Throws a FileError on failure. */
export function saveProgress(file: string, progress: Progress): void {
  withFileError(file, "written", () => {
    writeFileSync(`${file}.new`, `${JSON.stringify(progress)}\n`);
    renameSync(`${file}.new`, file);
  });
}

/** Returns the progress with one more completed range. */
export function addCompletedRange({ done, summary }: Progress, range: Range, more: Summary): Progress {
  const joined: [number, number][] = [];
  for (const [from, to] of [...done, range].toSorted((a, b) => a[0] - b[0])) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return { format, done: joined, summary: mergeSummaries(summary, more) };
}

/** Yields the parts of a range that are not done, in slices of at most `size` seeds. */
export function* remainingSlices([from, to]: Range, done: readonly Range[], size: number): Generator<Range, undefined> {
  let next = from;
  for (const [start, end] of [...done, [to, to] as const]) {
    for (; next < Math.min(start, to); next = Math.min(next + size, start, to)) {
      yield [next, Math.min(next + size, start, to)];
    }
    next = Math.max(next, end);
  }
  return undefined;
}

/** Returns how many seeds of a range are not done. */
export function countRemaining(range: Range, done: readonly Range[]): number {
  let count = 0;
  for (const [from, to] of remainingSlices(range, done, Number.POSITIVE_INFINITY)) count += to - from;
  return count;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Describes why the content of a progress file is invalid; undefined if it is valid. */
function validateProgress(content: unknown): string | undefined {
  if (!isRecord(content)) return "it holds no JSON object";
  if (content["format"] !== format) return `its format is ${JSON.stringify(content["format"])}, not ${format}`;
  const { done, summary } = content;
  if (!isRanges(done)) return `"done" is no list of ranges of seeds, in order and apart`;
  if (!isRecord(summary)) return `it has no "summary"`;
  for (const [name, empty] of Object.entries(emptySummary)) {
    if (!hasSameShape(summary[name], empty)) return `"summary.${name}" is ${JSON.stringify(summary[name])}`;
  }
  return undefined;
}

function isRanges(value: unknown): boolean {
  if (!Array.isArray(value)) return false;
  let last = -1;
  return value.every((range: unknown) => {
    if (!Array.isArray(range) || range.length !== 2 || !range.every(isCount)) return false;
    const [from, to] = range as [number, number];
    const isApart = from > last && to > from;
    last = to;
    return isApart;
  });
}

/**
 * Whether a summary field has the same type as in the empty summary: a count, a record of counts or a list of findings.
 */
function hasSameShape(value: unknown, empty: unknown): boolean {
  if (typeof empty === "number") return isCount(value);
  if (!Array.isArray(empty)) return isRecord(value) && Object.values(value).every(isCount);
  const isText = (each: unknown) => typeof each === "string";
  return (
    Array.isArray(value) &&
    value.every(
      (finding: unknown) =>
        isRecord(finding) &&
        isCount(finding["seed"]) &&
        [finding["invariant"], finding["rule"], finding["detail"]].every(isText),
    )
  );
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isFinite(value) && value >= 0;
}

function withFileError<Result>(file: string, what: string, act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    throw new FileError(
      `${file} cannot be ${what}; give --resume a file in a folder that is there: ${messageOf(error)}`,
    );
  }
}
