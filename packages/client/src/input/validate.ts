import { type OptionNames, findOptionsProblem } from "@quorate/primitives";
import { type QuorateError, createError } from "../error.ts";
import { keyBytesMax, timeoutMsMax, valueBytesMax } from "../limits.ts";

/** Validates a key, name or ID: a string of 1 to 1024 bytes of UTF-8. `what` names the argument in the error. */
export function requireText(what: string, text: unknown): string {
  if (typeof text !== "string") throw invalidArgument(`${what} must be a string, got ${typeName(text)}`);
  if (text === "") throw invalidArgument(`${what} must not be empty`);
  if (!text.isWellFormed()) throw invalidArgument(`${what} must be valid Unicode, got a string with a lone surrogate`);
  const bytes = Buffer.byteLength(text);
  if (bytes > keyBytesMax) throw invalidArgument(`${what} must be at most ${keyBytesMax} bytes of UTF-8, got ${bytes}`);
  return text;
}

/** Validates the machine name and the ID that identify a state machine instance. */
export function requireInstance(machine: unknown, id: unknown): { readonly machine: string; readonly id: string } {
  return { machine: requireText("machine name", machine), id: requireText("instance id", id) };
}

/** Validates a value and copies it, so that the caller can reuse its buffer immediately. */
export function requireValue(value: unknown): Buffer {
  if (typeof value === "string" && !value.isWellFormed()) {
    throw invalidArgument("value must be valid Unicode, got a string with a lone surrogate; pass a Uint8Array instead");
  }
  if (typeof value !== "string" && !(value instanceof Uint8Array)) {
    throw invalidArgument(`value must be a string or a Uint8Array, got ${typeName(value)}`);
  }
  requireValidSize("value", typeof value === "string" ? Buffer.byteLength(value) : value.length);
  return Buffer.from(value);
}

/** Rejects a value above the highest size limit that a node can be configured with. */
export function requireValidSize(what: string, bytes: number): void {
  if (bytes <= valueBytesMax) return;
  const metadata = { limit: String(valueBytesMax), actual: String(bytes) };
  throw createError("VALUE_TOO_LARGE", `${what} must be at most ${valueBytesMax} bytes, got ${bytes}`, { metadata });
}

/** The error message that describes a valid `timeoutMs`. */
export const timeoutForm: string = `timeoutMs must be a number between 1 and ${timeoutMsMax}`;

export function isTimeout(timeoutMs: unknown): timeoutMs is number {
  return typeof timeoutMs === "number" && timeoutMs >= 1 && timeoutMs <= timeoutMsMax;
}

/** Validates a timeout in milliseconds. */
export function requireTimeout(timeoutMs: unknown): number {
  if (isTimeout(timeoutMs)) return timeoutMs;
  throw invalidArgument(`${timeoutForm}, got ${describeValue(timeoutMs)}`);
}

/** Validates an optional AbortSignal. */
export function requireSignal(signal: unknown): AbortSignal | undefined {
  if (signal === undefined || signal instanceof AbortSignal) return signal;
  throw invalidArgument(`\`signal\` must be an AbortSignal, got ${typeName(signal)}`);
}

const callNames = { timeoutMs: true, signal: true };
const noNames = {};

type OwnNames<Options> = [Exclude<keyof Options, keyof typeof callNames>] extends [never]
  ? []
  : [names: OptionNames<Omit<Options, keyof typeof callNames>>];

/**
 * Rejects the unknown options of a call (R28). Every call has `timeoutMs` and `signal`. `names` lists the other options
 * of the argument's type, and the compiler requires each of them.
 */
export function requireOptions<Options extends object>(options: Options, ...names: NoInfer<OwnNames<Options>>): void;
export function requireOptions(options: object, names: object = noNames): void {
  const problem = findOptionsProblem(options, names, undefined, callNames);
  if (problem !== undefined) throw invalidArgument(problem);
}

/** Like {@link requireOptions}, but `timeoutMs` and `signal` are not implied. `path` names an object in the error. */
export function requireOnly<Options extends object>(
  options: Options | undefined,
  names: NoInfer<OptionNames<Options>>,
  path?: string,
): void {
  const problem = findOptionsProblem(options, names, path);
  if (problem !== undefined) throw invalidArgument(problem);
}

/** Rejects a number in place of the options, for calls where it can only be meant as a TTL. */
export function rejectBareTtl(options: unknown): void {
  if (typeof options === "number")
    throw invalidArgument("options must be an object such as { ttlMs: 10000 }, got a number");
}

/** Rejects options that are not booleans: the string "false" would count as true. */
export function requireBooleans(flags: Readonly<Record<string, unknown>>): void {
  for (const [name, flag] of Object.entries(flags)) {
    if (typeof flag !== "boolean") throw invalidArgument(`${name} must be true or false, got ${typeName(flag)}`);
  }
}

/** Validates the `limit` of a listing. Infinity means no limit. */
export function requireLimit(limit: number): void {
  if (limit === Number.POSITIVE_INFINITY || (Number.isSafeInteger(limit) && limit >= 0)) return;
  throw invalidArgument(`limit must be a non-negative integer, got ${describeValue(limit)}`);
}

/** Validates the optional `expectedEpoch`. */
export function requireEpoch(epoch: unknown): number | undefined {
  if (epoch === undefined || (typeof epoch === "number" && Number.isSafeInteger(epoch) && epoch >= 0)) return epoch;
  throw invalidArgument(`expectedEpoch must be a non-negative integer, got ${describeValue(epoch)}`);
}

/** Creates the INVALID_ARGUMENT error for an argument that is rejected before anything is sent. */
export function invalidArgument(message: string): QuorateError {
  return createError("INVALID_ARGUMENT", message);
}

/** Describes a received value for an error message. Do not use it for secrets. */
export function describeValue(value: unknown): string {
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  if (typeof value === "string" && value.length <= 64) return JSON.stringify(value);
  return Array.isArray(value) && value.length === 0 ? "an empty array" : typeName(value);
}

/** Names the type of a received value for an error message. */
export function typeName(value: unknown): string {
  return value === null ? "null" : typeof value === "object" ? (value.constructor?.name ?? "object") : typeof value;
}
