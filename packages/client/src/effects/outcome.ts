import { formatStack, messageOf } from "@quorate/primitives";
import { cutText } from "@quorate/protos/calls";
import { encodeInput, stringifyExactly } from "../input/json.ts";
import { invalidArgument } from "../input/validate.ts";

// Converts the return value or error of an effect handler to the result that is reported to a node.

/** A failed attempt, in the fields of `Effect.Fail`. */
export interface Failed {
  readonly kind: "failed";
  readonly message: string;
  readonly code: string;
  readonly dataJson: string;
  readonly stack?: string;
  readonly permanent: boolean;
  readonly retryAfterMs?: number;
}

/** How an attempt ended. */
export type Outcome = { readonly kind: "done"; readonly outputJson: string; readonly isPlaceholder?: true } | Failed;

const messageLengthMax = 1_000;
const causeLengthMax = 200;
const causeDepthMax = 4;
const codeBytesMax = 256;
const retryAfterMsMax = 24 * 60 * 60_000;
const outputBytesMax = 128 * 1024;
const dataBytesMax = 16 * 1024;

/** The outcome of a handler that returned. Throws if JSON would lose a part of the output, or if it is too large. */
export function successOutcome(output: unknown): Outcome {
  const outputJson = encodeInput(output, "output");
  const bytes = Buffer.byteLength(outputJson);
  if (bytes > outputBytesMax)
    throw invalidArgument(`output must be at most ${outputBytesMax} bytes of JSON, got ${bytes}`);
  return { kind: "done", outputJson };
}

/**
 * The outcome of a handler whose output cannot be stored. It is reported as a success with a placeholder output,
 * because a retry or `onError` could repeat the handler's side effects (R34). The node lists the effect as a failure.
 */
export function undeliverableOutcome(error: unknown): Outcome {
  const cause = cutText(errorOutcome(error).message, causeLengthMax).toWellFormed();
  const message = `the handler succeeded, but its output cannot be stored: ${cause}`;
  const report = { "quorate.failure": { code: "INVALID_OUTPUT", message } };
  return { kind: "done", outputJson: JSON.stringify([report]), isPlaceholder: true };
}

const failed = { kind: "failed", code: "", dataJson: "", permanent: false } as const;

/** The outcome of an attempt that exceeded its timeout. */
export function timeoutOutcome(timeoutMs: number): Failed {
  return { ...failed, message: `the attempt timed out after ${timeoutMs} ms`, code: "EFFECT_TIMEOUT" };
}

/** The outcome of an attempt whose worker could not renew its lease. */
export const claimLost: Failed = {
  ...failed,
  message: "the worker lost its claim: it was cut off, or its event loop was blocked",
  code: "WORKER_LOST",
};

/** Returns the rejection that a handler meant, if `reject` threw because of limits that apply only to transitions. */
export function intendedErrorOf(thrown: unknown): unknown {
  try {
    const { intendedRejection } = Object(thrown) as { readonly intendedRejection?: unknown };
    return isErrorObject(intendedRejection) ? intendedRejection : thrown;
  } catch {
    return thrown;
  }
}

/** The outcome of a handler that threw. It never throws, whatever the value is. */
export function errorOutcome(error: unknown): Failed {
  const thrown = intendedErrorOf(error);
  try {
    const { message, code, kind, retryAfterMs } = Object(thrown) as Readonly<Record<string, unknown>>;
    const isError = isErrorObject(thrown);
    const permanent = isError && kind === "quorate-refusal";
    const dataJson = isError ? serializeErrorFields(thrown, permanent) : toJsonOrEmpty(thrown);
    const fallback = typeof thrown === "object" && dataJson !== "" ? dataJson : String(thrown);
    return {
      ...failed,
      message: cutText(
        typeof message === "string" ? describeError(thrown, message) : fallback,
        messageLengthMax,
      ).toWellFormed(),
      code: typeof code === "string" && Buffer.byteLength(code) <= codeBytesMax ? code.toWellFormed() : "",
      dataJson,
      // A rejection is deliberate and needs no trace, unless it wraps another error, as those of @quorate/xstate do.
      ...(isError && (!permanent || "cause" in thrown) && { stack: formatStack(thrown) }),
      permanent,
      retryAfterMs: toWireDelay(retryAfterMs),
    };
  } catch {
    return { ...failed, message: "the handler threw a value that cannot be described" };
  }
}

function describeError(thrown: unknown, message: string): string {
  return message === "" && isErrorObject(thrown) ? messageOf(thrown) : message;
}

function isErrorObject(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** Converts an error's `retryAfterMs`. 0 selects the usual backoff, also for the NaN of a header that did not parse. */
function toWireDelay(ms: unknown): number {
  return typeof ms === "number" && ms > 0 ? Math.min(Math.ceil(ms), retryAfterMsMax) : 0;
}

/**
 * Serializes an error's name, its own enumerable fields and its cause, omitting fields that are not JSON or exceed the
 * size limit. `wrappers` are the errors that this one caused; a cause also includes its message.
 */
function serializeErrorFields(error: Error, isRejection: boolean, wrappers: readonly Error[] = []): string {
  const own = Object.entries(error).filter(([name]) => name !== "cause" && !(isRejection && name === "kind"));
  const message = wrappers.length > 0 ? cutText(describeError(error, error.message), messageLengthMax) : undefined;
  const values: [string, unknown][] = [["name", error.name], ["message", message], ...own];
  const encoded = values.map(([name, value]) => [name, toJsonOrEmpty(value)] as const);
  const fields = new Map<string, string>();
  let bytes = 2;
  for (const [name, json] of [...encoded, ["cause", serializeCause(error, [...wrappers, error])] as const]) {
    const field = `${JSON.stringify(name)}:${json}`;
    if (json === "" || bytes + Buffer.byteLength(field) >= dataBytesMax) continue;
    bytes += Buffer.byteLength(field) + 1;
    fields.set(name, field);
  }
  return `{${[...fields.values()].join(",")}}`;
}

function serializeCause(error: Error, chain: readonly Error[]): string {
  try {
    const { cause } = error;
    if (!isErrorObject(cause)) return toJsonOrEmpty(cause);
    return chain.includes(cause) || chain.length > causeDepthMax ? "" : serializeErrorFields(cause, false, chain);
  } catch {
    return "";
  }
}

/** Serializes a value as JSON. Returns an empty string if the value is not JSON or is too large. */
function toJsonOrEmpty(value: unknown): string {
  try {
    const json = stringifyExactly(value, "data");
    return Buffer.byteLength(json) > dataBytesMax ? "" : json;
  } catch {
    return "";
  }
}
