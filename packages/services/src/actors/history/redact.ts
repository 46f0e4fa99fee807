import type { HistoryOptions } from "@quorate/machine";
import { getOrInsert } from "@quorate/primitives";

// Pure functions that apply the option `redact` (R40).

/** JSON texts that may have redacted fields. */
export type Sources = readonly (string | undefined)[];

const placeholder = "[redacted]";
/** A shorter value occurs in almost any text by chance. */
const secretLengthMin = 3;

/** Combines the options `history` of several machines, so that the result hides what any of them does. */
export function redactionOf(...all: readonly (boolean | HistoryOptions | undefined)[]): HistoryOptions {
  const lists = all.map((each) => (typeof each === "object" && each.redact) || []);
  const names = [...new Set(lists.filter((each) => each !== true).flat())];
  return { redact: lists.includes(true) || (names.length > 0 && names) };
}

/** Returns the JSON without the values that must not be recorded, or undefined if none of it may be. */
export function redactJson(json: string | undefined, { redact = false }: HistoryOptions): string | undefined {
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
export function redactText(text: string, sources: Sources, { redact = false }: HistoryOptions): string {
  if (redact === false) return text;
  try {
    return replaceSecrets(text, quotedSecrets(text, sources, redact));
  } catch {
    return placeholder;
  }
}

/** Removes the redacted values of `source` from the strings and numbers of a JSON text. */
export function redactQuotes(
  json: string | undefined,
  source: string | undefined,
  { redact = false }: HistoryOptions,
): string | undefined {
  if (json === undefined || source === undefined || redact === false) return json;
  try {
    const secrets = quotedSecrets(json, [source], redact);
    if (secrets.length === 0) return json;
    return JSON.stringify(JSON.parse(json), (_, value: unknown) => {
      if (typeof value === "string") return replaceSecrets(value, secrets);
      return typeof value === "number" && secrets.includes(String(value)) ? placeholder : value;
    });
  } catch {
    return undefined;
  }
}

/** The redacted values that occur in a text, also as JSON would quote them, longest first. */
function quotedSecrets(text: string, sources: Sources, redact: true | readonly string[]): readonly string[] {
  const values = redact === true ? sources : valuesOf(secretsIn(sources, redact));
  return [...new Set(values.flatMap((json) => (json === undefined ? [] : scalarsIn(JSON.parse(json)))))]
    .filter((secret) => secret.length >= secretLengthMin)
    .map((secret) => [secret, JSON.stringify(secret).slice(1, -1)])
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
      if (value !== null && value !== "") getOrInsert(secrets, name, () => new Set()).add(JSON.stringify(value));
      return undefined;
    });
  }
  return secrets;
}

function valuesOf(secrets: Secrets): readonly string[] {
  return [...secrets.values()].flatMap((values) => Array.from(values));
}
