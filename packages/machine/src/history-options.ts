import { checkOptions } from "@quorate/primitives";
import { checkInteger, describeValue, isObject } from "./fields.ts";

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

/** Validates the option `history`. Throws a TypeError if it is invalid. */
export function parseHistoryOption(value: unknown): { readonly history?: boolean | HistoryOptions } {
  if (value === undefined || value === null) return {};
  if (typeof value === "boolean") return { history: value };
  if (!isObject(value))
    throw new TypeError(`history must be a boolean or { entries, bytes, redact }, got ${describeValue(value)}`);
  checkOptions<HistoryOptions>(value, { entries: true, bytes: true, redact: true }, "history");
  const { entries, bytes, redact = false } = value;
  if (entries !== undefined) checkInteger("history.entries", entries, 1, 1_000);
  // A peer message reserves 256 KiB for an instance's metadata, of which the alarms can take 192 KiB.
  if (bytes !== undefined) checkInteger("history.bytes", bytes, 1_024, 49_152);
  if (typeof redact !== "boolean" && !(Array.isArray(redact) && redact.every((name) => typeof name === "string")))
    throw new TypeError(`history.redact must be a boolean or an array of field names, got ${describeValue(redact)}`);
  return { history: value };
}
