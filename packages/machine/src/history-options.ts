import { type AddedFields, isObject } from "./fields.ts";

/** Configures the history that each instance of a machine keeps. */
export interface HistoryOptions {
  /** The number of entries, from 1 to 1,000. Default: 20. */
  readonly entries?: number | undefined;
  /** Their total size in bytes, from 1,024 to 49,152. Default: 32,768. */
  readonly bytes?: number | undefined;
  /**
   * The names of the input fields, at any depth, whose values are hidden in the history, the failures and the pending
   * work. `true` hides all inputs and earlier states.
   */
  readonly redact?: boolean | readonly string[] | undefined;
}

const isBetween = (min: number, max: number) => (value: unknown) =>
  Number.isInteger(value) && (value as number) >= min && (value as number) <= max;

const checks = new Map<string, (value: unknown) => boolean>([
  ["entries", isBetween(1, 1_000)],
  // A peer message reserves 256 KiB for an instance's metadata, of which the alarms can take 192 KiB.
  ["bytes", isBetween(1_024, 49_152)],
  [
    "redact",
    (value) => typeof value === "boolean" || (Array.isArray(value) && value.every((name) => typeof name === "string")),
  ],
]);

/** Deployed code may use the name for its own data, so an invalid option causes only a warning. */
export const historyField: AddedFields[string] = {
  form: "a boolean or { entries: 1 to 1000, bytes: 1024 to 49152, redact: true or an array of field names }",
  accepts: (value) =>
    typeof value === "boolean" ||
    (isObject(value) &&
      Object.entries(value).every(([name, field]) => field === undefined || checks.get(name)?.(field) === true)),
  isMisspelt: () => false,
};

/** An invalid option disables the history, because it may have been meant to redact something. */
export function parseHistoryOption(value: unknown): { readonly history?: boolean | HistoryOptions } {
  if (value === undefined || value === null) return {};
  return { history: historyField.accepts(value) && value };
}
