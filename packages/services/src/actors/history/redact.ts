import type { HistoryOptions } from "@quorate/machine";
import { type MarkedWork, escapeJson, hideCopies, markedValuesOf, placeholder, valuesMax } from "./copies.ts";

// Pure functions that apply the option `redact` (R40).

/** JSON texts that may have redacted fields. */
export type Sources = readonly (string | undefined)[];

export interface Redaction extends HistoryOptions {
  /** Values that came from redacted fields, and are hidden under any name. */
  readonly values?: readonly string[];
}

/** A shorter value occurs in almost any text by chance. */
const secretLengthMin = 3;

/** Combines the options `history` of several machines, so that the result hides what any of them does. */
export function redactionOf(...all: readonly (boolean | HistoryOptions | undefined)[]): HistoryOptions {
  const lists = all.map((each) => (typeof each === "object" && each.redact) || []);
  const names = [...new Set(lists.filter((each) => each !== true).flat())];
  return { redact: lists.includes(true) || (names.length > 0 && names) };
}

/** Adds the values that are known to be redacted, and those of the redacted fields in `sources`. Never throws. */
export function withValues(
  options: HistoryOptions,
  known: readonly string[],
  sources: Sources,
): Redaction & { readonly values: readonly string[] } {
  const { redact = false } = options;
  const named = sources.flatMap((source) => {
    try {
      return redactedScalars([source], redact);
    } catch {
      // The source is nested too deeply.
      return [];
    }
  });
  const values = [...new Set([...known, ...named])].slice(0, valuesMax);
  // A string may itself contain JSON.
  return { ...options, values: [...new Set([...values, ...values.map(escapeJson)])] };
}

/** The redaction for an alarm, message or effect, and for the errors and results that may quote it. */
export function redactionOfWork(work: MarkedWork, options: HistoryOptions): ReturnType<typeof withValues> {
  return withValues(options, markedValuesOf(work), [work.input, work.meta]);
}

/** Returns the JSON without the values that must not be recorded, or undefined if none of it may be. */
export function redactJson(json: string | undefined, options: Redaction): string | undefined {
  const redacted = redactFields(json, options);
  return redacted && hideCopies(redacted, options.values ?? []);
}

/** Like {@link redactJson}, but keeps the copies under other names. */
export function redactFields(json: string | undefined, { redact = false }: HistoryOptions): string | undefined {
  if (json === undefined || redact === true) return undefined;
  if (redact === false) return json;
  let isChanged = false;
  const replace = (name: string, value: unknown): unknown => {
    if (!redact.includes(name)) return value;
    isChanged = true;
    return placeholder;
  };
  try {
    const redacted = JSON.stringify(JSON.parse(json), replace);
    return isChanged ? redacted : json;
  } catch {
    // The value is nested too deeply.
    return undefined;
  }
}

/** Removes the redacted values of `sources` from a text, such as an error message that quotes them. */
export function redactText(text: string, sources: Sources, { redact = false, values = [] }: Redaction): string {
  try {
    return replaceSecrets(text, quotedSecrets(text, [...values, ...redactedScalars(sources, redact)]));
  } catch {
    return placeholder;
  }
}

function redactedScalars(sources: Sources, redact: boolean | readonly string[]): readonly string[] {
  if (redact === false) return [];
  return (redact === true ? sources : valuesOf(secretsIn(sources, redact)))
    .flatMap((json) => (json === undefined ? [] : scalarsIn(JSON.parse(json))))
    .filter((secret) => secret.length >= secretLengthMin);
}

/** The values that occur in a text, also as JSON would quote them, longest first. */
function quotedSecrets(text: string, values: readonly string[]): readonly string[] {
  return [...new Set(values)]
    .map((secret) => [secret, escapeJson(secret)])
    .filter((forms) => forms.some((form) => text.includes(form)))
    .flat()
    .toSorted((one, other) => other.length - one.length);
}

/** Skips placeholders. Values such as "red" and "act" would otherwise match them, and grow the text exponentially. */
function replaceSecrets(text: string, secrets: readonly string[]): string {
  return secrets
    .reduce((pieces, secret) => pieces.flatMap((piece) => piece.split(secret)), text.split(placeholder))
    .join(placeholder);
}

/** The strings and numbers in a value. */
function scalarsIn(value: unknown): readonly string[] {
  if (typeof value === "string" || typeof value === "number") return [String(value)];
  return Object.values(value ?? {}).flatMap(scalarsIn);
}

/** Whether the earlier state may have a redacted value that the later one lacks. A delta would preserve it. */
export function erasesSecret(before: string, after: string | undefined, { redact = false }: HistoryOptions): boolean {
  if (redact === false || before === after) return false;
  if (redact === true) return true;
  try {
    const earlier = valuesOf(secretsIn([before], redact));
    const kept = new Set(earlier.length === 0 ? [] : valuesOf(secretsIn([after], redact)));
    return earlier.some((secret) => !kept.has(secret));
  } catch {
    return true;
  }
}

/** The values of redacted fields as JSON, by field name. */
export type Secrets = ReadonlyMap<string, ReadonlySet<string>>;

/** Throws if a source is nested too deeply. */
export function secretsIn(sources: Sources, names: readonly string[]): Secrets {
  const secrets = new Map<string, Set<string>>();
  for (const json of sources) {
    if (json === undefined || !names.some((name) => json.includes(`${JSON.stringify(name)}:`))) continue;
    JSON.stringify(JSON.parse(json), (name, value: unknown) => {
      if (!names.includes(name)) return value;
      if (value !== null && value !== "") secrets.getOrInsertComputed(name, () => new Set()).add(JSON.stringify(value));
      return undefined;
    });
  }
  return secrets;
}

function valuesOf(secrets: Secrets): readonly string[] {
  return [...secrets.values()].flatMap((values) => Array.from(values));
}
