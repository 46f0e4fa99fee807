import { isDeepStrictEqual } from "node:util";
import type { HistoryEntry, TransitionRun } from "@quorate/machine";
import { compareDigests, summarizeWork } from "@quorate/services/internal";

// Compares the result of a local transition with a history entry.

/** The first difference, and what could not be compared. */
export interface Comparison {
  readonly problem?: string | undefined;
  readonly gaps?: readonly string[];
}

const shownLengthMax = 200;

/**
 * Compares the output and the work. `sources` are the JSON texts that the transition received. With `isOlder`, an earlier
 * version of the machine recorded the entry, whose work may have had another format.
 */
export function compareResult(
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
export function findDifference(path: string, recorded: unknown, actual: unknown): string | undefined {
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
