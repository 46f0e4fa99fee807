import { QuorateError } from "../error.ts";
import { keyBytesMax, timeoutMsMax, valueBytesMax } from "../limits.ts";
import { status } from "../status.ts";

/** Validates a key, name or ID: a string of 1 to 1024 bytes of UTF-8. `what` names the argument in the error. */
export function requireText(what: string, text: unknown): string {
  if (typeof text !== "string") throw invalid(`${what} must be a string, got ${typeName(text)}`);
  if (text === "") throw invalid(`${what} must not be empty`);
  if (!text.isWellFormed()) throw invalid(`${what} must be valid Unicode, got a string with a lone surrogate`);
  const bytes = Buffer.byteLength(text);
  if (bytes > keyBytesMax) throw invalid(`${what} must be at most ${keyBytesMax} bytes of UTF-8, got ${bytes}`);
  return text;
}

/** Validates a value and copies it, so that the caller can reuse its buffer immediately. */
export function requireValue(value: unknown): Buffer {
  if (typeof value === "string" && !value.isWellFormed()) {
    throw invalid("value must be valid Unicode, got a string with a lone surrogate; pass a Uint8Array instead");
  }
  if (typeof value !== "string" && !(value instanceof Uint8Array)) {
    throw invalid(`value must be a string or a Uint8Array, got ${typeName(value)}`);
  }
  requireSize("value", typeof value === "string" ? Buffer.byteLength(value) : value.length);
  return Buffer.from(value);
}

/** Rejects a value above the highest size limit that a node can be configured with. */
export function requireSize(what: string, bytes: number): void {
  if (bytes <= valueBytesMax) return;
  throw new QuorateError(`${what} must be at most ${valueBytesMax} bytes, got ${bytes}`, {
    ...refused,
    reason: "VALUE_TOO_LARGE",
    metadata: { limit: String(valueBytesMax), actual: String(bytes) },
  });
}

/** The requirement on `timeoutMs`, for error messages. */
export const timeoutForm: string = `timeoutMs must be a number between 1 and ${timeoutMsMax}`;

export function isTimeout(timeoutMs: unknown): timeoutMs is number {
  return typeof timeoutMs === "number" && timeoutMs >= 1 && timeoutMs <= timeoutMsMax;
}

/** Validates a timeout in milliseconds. */
export function requireTimeout(timeoutMs: unknown): number {
  if (isTimeout(timeoutMs)) return timeoutMs;
  throw invalid(`${timeoutForm}, got ${describeValue(timeoutMs)}`);
}

/** Validates an optional AbortSignal. */
export function requireSignal(signal: unknown): AbortSignal | undefined {
  if (signal === undefined || signal instanceof AbortSignal) return signal;
  throw invalid(`\`signal\` must be an AbortSignal, got ${typeName(signal)}`);
}

/**
 * Rejects options that a call does not have, because a misspelt condition or TTL would otherwise be ignored. Every call
 * has `timeoutMs` and `signal`; `names` are its other options.
 */
export function requireOptions(options: unknown, ...names: readonly string[]): void {
  if (!isEmptyObject(options)) requireOnly(options, [...names, "timeoutMs", "signal"]);
}

/** Most calls have no options, and need no list of names. */
function isEmptyObject(options: unknown): boolean {
  if (typeof options !== "object" || options === null || Object.getPrototypeOf(options) !== Object.prototype)
    return false;
  for (const _ in options) return false;
  return true;
}

/** Rejects an options object that has anything but `names`, for calls that take neither a timeout nor a signal. */
export function requireOnly(options: unknown, names: readonly string[]): void {
  const problem = optionsProblem(options, names);
  if (problem !== undefined) throw invalid(problem);
}

/**
 * Returns an error message unless `options` is an object with only these properties. Undefined properties are ignored.
 */
export function optionsProblem(options: unknown, names: readonly string[]): string | undefined {
  // A signal or a promise passed in place of the options has no enumerable names, and would pass for an empty object.
  if (Object.prototype.toString.call(options) !== "[object Object]") {
    return `options must be an object, got ${typeName(options)}`;
  }
  for (const name in options as object) {
    if (names.includes(name) || (options as Readonly<Record<string, unknown>>)[name] === undefined) continue;
    return `unknown option ${name}; ${names.length === 0 ? "this call takes no options" : `valid options are ${names.join(", ")}`}`;
  }
  return undefined;
}

/** Rejects options that are not booleans: the string "false" would count as true. */
export function requireFlags(flags: Readonly<Record<string, unknown>>): void {
  for (const [name, flag] of Object.entries(flags)) {
    if (typeof flag !== "boolean") throw invalid(`${name} must be true or false, got ${typeName(flag)}`);
  }
}

/** Validates the optional `expectedEpoch`. */
export function requireEpoch(epoch: unknown): number | undefined {
  if (epoch === undefined || (typeof epoch === "number" && Number.isSafeInteger(epoch) && epoch >= 0)) return epoch;
  throw invalid(`expectedEpoch must be a non-negative integer, got ${describeValue(epoch)}`);
}

/** Creates the INVALID_ARGUMENT error for an argument that is rejected before anything is sent. */
export function invalid(message: string): QuorateError {
  return new QuorateError(message, refused);
}

const refused = {
  reason: "INVALID_ARGUMENT",
  outcome: "not-applied",
  retryable: false,
  code: status.INVALID_ARGUMENT,
} as const;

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
