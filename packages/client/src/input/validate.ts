import { QuorateError } from "../error.ts";
import { keyBytesMax, timeoutMsMax, valueBytesMax } from "../limits.ts";
import { status } from "../status.ts";

/** A text of 1 to 1024 bytes of UTF-8: a key, a name, an id. `what` names it in the message. */
export function requireText(what: string, text: unknown): string {
  if (typeof text !== "string") throw invalid(`${what} is a string, not ${typeName(text)}`);
  if (text === "") throw invalid(`${what} is empty`);
  if (!text.isWellFormed()) throw invalid(`${what} holds half a surrogate pair, which UTF-8 cannot express`);
  const bytes = Buffer.byteLength(text);
  if (bytes > keyBytesMax) throw invalid(`${what} has ${bytes} bytes of UTF-8; at most ${keyBytesMax} are allowed`);
  return text;
}

/** A value's bytes, copied, so that the caller may change its own meanwhile. */
export function requireValue(value: unknown): Buffer {
  if (typeof value === "string" && !value.isWellFormed()) {
    throw invalid("the value holds half a surrogate pair, which UTF-8 cannot express; pass bytes instead");
  }
  if (typeof value !== "string" && !(value instanceof Uint8Array)) {
    throw invalid(`a value is a string or a Uint8Array, not ${typeName(value)}`);
  }
  requireSize("the value", typeof value === "string" ? Buffer.byteLength(value) : value.length);
  return Buffer.from(value);
}

/** Refuses what no node can be configured to take. */
export function requireSize(what: string, bytes: number): void {
  if (bytes <= valueBytesMax) return;
  throw new QuorateError(`${what} has ${bytes} bytes; at most ${valueBytesMax} are allowed`, {
    ...refused,
    reason: "VALUE_TOO_LARGE",
    metadata: { limit: String(valueBytesMax), actual: String(bytes) },
  });
}

/** What a time limit is, for messages. */
export const timeoutForm: string = `timeoutMs is a number of milliseconds from 1 to ${timeoutMsMax}`;

export function isTimeout(timeoutMs: unknown): timeoutMs is number {
  return typeof timeoutMs === "number" && timeoutMs >= 1 && timeoutMs <= timeoutMsMax;
}

/** A time limit in milliseconds. */
export function requireTimeout(timeoutMs: unknown): number {
  if (isTimeout(timeoutMs)) return timeoutMs;
  throw invalid(`${timeoutForm}, not ${String(timeoutMs)}`);
}

/** A signal, if there is one. */
export function requireSignal(signal: unknown): AbortSignal | undefined {
  if (signal === undefined || signal instanceof AbortSignal) return signal;
  throw invalid(`signal is an AbortSignal, not ${typeName(signal)}`);
}

/**
 * Rejects options that a call does not have, because a misspelt condition or TTL would otherwise be ignored. Every call
 * has `timeoutMs` and `signal`; `names` are its other options.
 */
export function requireOptions(options: unknown, ...names: readonly string[]): void {
  requireOnly(options, [...names, "timeoutMs", "signal"]);
}

/** Rejects an options object that has anything but `names`, for calls that take neither a timeout nor a signal. */
export function requireOnly(options: unknown, names: readonly string[]): void {
  const problem = optionsProblem(options, names);
  if (problem !== undefined) throw invalid(problem);
}

/** Why `options` is not an object with only these names, if it is not. An option set to undefined counts as absent. */
export function optionsProblem(options: unknown, names: readonly string[]): string | undefined {
  // A signal or a promise passed in place of the options has no enumerable names, and would pass for an empty object.
  if (Object.prototype.toString.call(options) !== "[object Object]") {
    return `options must be an object, got ${typeName(options)}`;
  }
  for (const name in options as object) {
    if (names.includes(name) || (options as Readonly<Record<string, unknown>>)[name] === undefined) continue;
    return `there is no option ${name} here${names.length === 0 ? "" : `, only ${names.join(", ")}`}`;
  }
  return undefined;
}

/** Rejects options that are not booleans: the string "false" would count as true. */
export function requireFlags(flags: Readonly<Record<string, unknown>>): void {
  for (const [name, flag] of Object.entries(flags)) {
    if (typeof flag !== "boolean") throw invalid(`${name} must be true or false, got ${typeName(flag)}`);
  }
}

/** An epoch, if there is one. */
export function requireEpoch(epoch: unknown): number | undefined {
  if (epoch === undefined || (typeof epoch === "number" && Number.isSafeInteger(epoch) && epoch >= 0)) return epoch;
  throw invalid(`expectedEpoch is a whole number, not ${typeof epoch === "number" ? epoch : typeName(epoch)}`);
}

/** Refuses an argument before anything is sent. */
export function invalid(message: string): QuorateError {
  return new QuorateError(message, refused);
}

const refused = {
  reason: "INVALID_ARGUMENT",
  outcome: "not-applied",
  retryable: false,
  code: status.INVALID_ARGUMENT,
} as const;

function typeName(value: unknown): string {
  return value === null ? "null" : typeof value === "object" ? (value.constructor?.name ?? "object") : typeof value;
}
