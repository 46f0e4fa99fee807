import { formatStack } from "@quorate/primitives";
import { encodeJson, encodeJsonOrThrow, type Json } from "./json.ts";
import { describeThrown } from "./text.ts";

/** The result of a transition that was rejected and changed nothing. */
export interface Rejection {
  /** Identifies the result as a rejection. */
  readonly kind: "rejected";
  /** The error message. It is meant for the caller unless `isMistake` is set. */
  readonly message: string;
  /** The application's error code, if the transition called {@link reject}. */
  readonly code?: string;
  /** The details passed to {@link reject}, if any. */
  readonly details?: Json;
  /** Set if the rejection comes from a bug in the machine, such as a TypeError, rather than a deliberate decision. */
  readonly isMistake?: true;
  /** The stack trace of an error that did not come from {@link reject}, followed by its causes. */
  readonly stack?: string;
}

const codeLengthMax = 64;
/** Details are sent in size-limited headers, with non-ASCII characters escaped. */
const detailsLengthMax = 1024;

/**
 * Rejects the current transition by throwing. The state does not change, and the caller receives `code`, the JSON
 * `details` and `message`. Throws a TypeError instead if `code` is not 1 to 64 printable ASCII characters without
 * spaces, or if `details` is not JSON or exceeds 1 KiB.
 *
 * In an effect handler, it fails the effect without retries, and these limits do not apply: `details` is converted as by
 * `JSON.stringify`, and is omitted if that fails or the error's data would exceed 16 KiB.
 */
export function reject(code: string, details?: unknown, message: string = code): never {
  let checked: Json | undefined;
  try {
    checkCode(code);
    checked = details === undefined ? undefined : checkDetails(details);
  } catch (error) {
    // A worker reports this property in place of the TypeError, which it would retry.
    const value = new Refusal(typeof code === "number" ? String(code) : code, convertDetails(details), message);
    throw Object.defineProperty(error, "intendedRejection", { value });
  }
  throw new Refusal(code, checked, message);
}

class Refusal extends Error {
  /** Identifies rejections thrown by another copy of this package, for which `instanceof` fails. */
  readonly kind = "quorate-refusal";
  readonly code: string;
  readonly details: Json | undefined;

  constructor(code: string, details: Json | undefined, message: string) {
    super(message);
    this.name = "Refusal";
    this.code = code;
    this.details = details;
  }
}

function checkCode(code: unknown): void {
  if (typeof code !== "string" || !/^[\x21-\x7e]+$/.test(code) || code.length > codeLengthMax) {
    throw new TypeError(`a rejection code must be 1 to ${codeLengthMax} printable ASCII characters without spaces`);
  }
}

function convertDetails(details: unknown): Json | undefined {
  try {
    const converted = JSON.parse(JSON.stringify(details)) as Json;
    return encodeJson(converted, "details").kind === "ok" ? converted : undefined;
  } catch {
    return undefined;
  }
}

function checkDetails(details: unknown): Json {
  const text = encodeJsonOrThrow(details, "details");
  const length = text.replaceAll(/[^\x20-\x7e]/g, "\\uffff").length;
  if (length > detailsLengthMax) {
    throw new TypeError(`rejection details must be at most ${detailsLengthMax} characters of JSON, got ${length}`);
  }
  return JSON.parse(text) as Json;
}

/**
 * The error classes that JavaScript itself throws for bugs. Any other error counts as a deliberate rejection, so that a
 * machine can reject with a plain `throw` as well as with {@link reject}.
 */
const bugErrorClasses: ReadonlySet<unknown> = new Set([
  TypeError,
  RangeError,
  ReferenceError,
  SyntaxError,
  EvalError,
  URIError,
]);

/** Converts an error thrown by `apply`, or while processing its result, to a rejection. */
export function toRejection(thrown: unknown): Rejection {
  const message = describeThrown(thrown);
  if (isRejectError(thrown)) {
    const { code, details } = thrown;
    return { kind: "rejected", message, code, ...(details === undefined ? {} : { details }) };
  }
  const rejection = { kind: "rejected", message, stack: formatStack(thrown) } as const;
  return isBugError(thrown) ? { ...rejection, isMistake: true } : rejection;
}

/** Converts an error to a rejection that is always marked as a bug, for code such as `migrate` that may not reject. */
export function unexpectedErrorToRejection(thrown: unknown, where: string): Rejection {
  return { ...createBugRejection(`${where}: ${describeThrown(thrown)}`), stack: formatStack(thrown) };
}

/** Returns a rejection that reports a bug in the machine. */
export function createBugRejection(message: string): Rejection {
  return { kind: "rejected", message, isMistake: true };
}

function isRejectError(thrown: unknown): thrown is Refusal {
  try {
    return thrown instanceof Error && (thrown as Partial<Refusal>).kind === "quorate-refusal";
  } catch {
    return false;
  }
}

function isBugError(thrown: unknown): boolean {
  try {
    return thrown instanceof Error && bugErrorClasses.has(thrown.constructor);
  } catch {
    return true;
  }
}
