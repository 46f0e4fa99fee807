import { findOptionsProblem, nearestName } from "@quorate/primitives";
import { truncateMessage } from "./text.ts";

// Every JavaScript host has a console, but this package compiles without the types of any host.
declare const console: { warn(message: string): void };

/** Field names can come from callers' input, so the number of distinct warnings is bounded. */
const warningsMax = 1_000;
const warned = new Set<string>();

/**
 * The fields that deployed code may not know, by name. Such code may use these or similar names for its own
 * data, so the value determines whether a property refers to the new field.
 */
export type AddedFields = Readonly<
  Record<
    string,
    {
      /** Describes the expected value in warnings. */
      readonly form: string;
      /** Whether a value stored under the exact name has the shape of this field. */
      readonly accepts: (value: unknown) => boolean;
      /** Unrelated names that users are likely to try. */
      readonly synonyms?: readonly string[];
      /** Whether a value stored under the similar name `field` indicates a misspelling of this field. */
      readonly isMisspelt: (value: unknown, field: string) => boolean;
    }
  >
>;

/**
 * Reports the fields of `value` that are not in `known` or `added`; `where` names the object in messages.
 *
 * A field that resembles a missing known one, such as `alarm` without `alarms`, is a misspelling. Its error message is
 * returned if `isHarmful` says that ignoring its value would give a wrong result. Any other field is logged once with
 * `console.warn`, because working programs carry fields of their own.
 */
export function checkFields(
  value: object,
  known: readonly string[],
  where: () => string,
  added: AddedFields,
  isHarmful: (meant: string, value: unknown) => boolean,
): string | undefined {
  const fields = value as Readonly<Record<string, unknown>>;
  for (const field of Object.keys(fields)) {
    if (known.includes(field) || fields[field] === undefined) continue;
    const exact = Object.hasOwn(added, field) ? added[field] : undefined;
    if (exact !== undefined) {
      if (fields[field] !== null && !exact.accepts(fields[field]))
        warnOnce(`"${field}" in ${where()} is ignored; it must be ${exact.form}`);
      continue;
    }
    const problem = truncateMessage(`unknown field ${JSON.stringify(field)} in ${where()}`);
    const names = [...known, ...Object.keys(added)];
    const meant = names.find(
      (name) =>
        fields[name] === undefined &&
        [name, ...(added[name]?.synonyms ?? [])].some((known) => isSimilarName(field, known)) &&
        (added[name]?.isMisspelt(fields[field], field) ?? true),
    );
    const hint = meant === undefined ? `the fields are ${names.join(", ")}` : `did you mean "${meant}"?`;
    if (meant !== undefined && (!known.includes(meant) || isHarmful(meant, fields[field])))
      return `${problem}; ${hint}`;
    warnOnce(`${problem} is ignored; ${hint}`);
  }
  return undefined;
}

/** Throws a TypeError for any field that is not in `known`. For objects that never carry unrelated data. */
export function checkExactFields(
  value: Readonly<Record<string, unknown>>,
  known: readonly string[],
  where: string,
): void {
  const field = Object.keys(value).find((key) => !known.includes(key) && value[key] !== undefined);
  if (field === undefined) return;
  const meant = nearestName(field, known);
  const hint = meant === undefined ? `the fields are ${known.join(", ")}` : `did you mean "${meant}"?`;
  throw new TypeError(`unknown field ${describeValue(field)} in ${where}; ${hint}`);
}

/** Whether a value is an object, including an array. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Whether a value is an object other than an array. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return isRecord(value) && !Array.isArray(value);
}

/** Describes an invalid value briefly, for an error message. */
export function describeValue(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);
  if (isRecord(value)) return Array.isArray(value) ? "an array" : "an object";
  return ["function", "bigint", "symbol"].includes(typeof value) ? `a ${typeof value}` : String(value);
}

/**
 * Throws a TypeError for an option that is not in `known`; `where` names the object. Stored bundles that contain
 * `@quorate/xstate` import this function from the node, so its signature is fixed.
 */
export function checkOptions(options: object, known: readonly string[], where: string): void {
  const problem = findOptionsProblem(options, Object.fromEntries(known.map((name) => [name, true])));
  if (problem !== undefined) throw new TypeError(`${where}: ${problem}`);
}

/** Logs a warning unless this process has logged the same one before. */
export function warnOnce(message: string): void {
  if (warned.size >= warningsMax || warned.has(message)) return;
  warned.add(message);
  // The console is the only channel that nodes, embedded programs and logs all have.
  console.warn(`quorate: ${message}`);
}

/** Whether two names are equal apart from case, separators, and one added, missing, changed or swapped letter. */
export function isSimilarName(field: string, name: string): boolean {
  const [a, b] = [field.toLowerCase().replaceAll(/[-_]/g, ""), name.toLowerCase()];
  if (a === b) return true;
  // For a name as short as "at", a difference of one letter is a different word and not a misspelling.
  if (b.length < 4) return false;
  let same = 0;
  while (a[same] === b[same]) same++;
  const suffixesMatch = (skipA: number, skipB: number): boolean => a.slice(same + skipA) === b.slice(same + skipB);
  const isSwapped = a[same] === b[same + 1] && a[same + 1] === b[same];
  return suffixesMatch(1, 0) || suffixesMatch(0, 1) || suffixesMatch(1, 1) || (isSwapped && suffixesMatch(2, 2));
}

/** Returns the value. Throws a TypeError unless it is an integer in the inclusive range. */
export function checkInteger(what: string, value: unknown, min: number, max: number): number {
  if (typeof value === "number" && Number.isInteger(value) && value >= min && value <= max) return value;
  throw new TypeError(`${what} must be an integer between ${min} and ${max}, got ${describeValue(value)}`);
}

/** Returns the value. Throws a TypeError unless it is a non-empty string of at most `lengthMax` characters. */
export function checkText(what: string, value: unknown, lengthMax: number): string {
  if (typeof value === "string" && value !== "" && value.length <= lengthMax) return value;
  throw new TypeError(`${what} must be a string of 1 to ${lengthMax} characters, got ${describeValue(value)}`);
}
