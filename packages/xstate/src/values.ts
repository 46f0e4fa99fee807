import { encodeJson } from "@quorate/machine";

/** The identity of an actor within its instance. */
export interface Reference {
  readonly id: string;
  /** Unique within the instance and never reused, unlike `id`. */
  readonly sessionId: string;
}

const actorKey = "quorate.actor";
const errorKey = "quorate.error";
/** The field of an encoded error that holds the result of {@link traceOf}. */
export const traceKey = "quorate.trace";
const stackLengthMax = 1_500;
const causesMax = 3;
/** The traces of errors that came from a worker. The stack of any other error could differ between nodes. */
const traces = new WeakMap<Error, unknown>();
/** Deeper values are left as they are, for `encodeJson` to report. This also ends cycles. */
const depthMax = 200;
/** Limits the stored size of an error, because errors of HTTP clients carry entire requests and responses. */
const errorLengthMax = 4_096;
const errorClasses = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

type Fields = Readonly<Record<string, unknown>>;
type Convert = (part: Fields) => unknown;

/**
 * Replaces the actor references and errors in a value with JSON, because XState machines routinely keep both in their
 * context. `checkActor` throws for a reference that must not be stored. Anything else that is not JSON is left in place.
 * With `keepsTraces`, an error that came from a worker keeps its stack and cause.
 */
export function encode(value: unknown, checkActor: (actor: Reference) => void, keepsTraces = false): unknown {
  return mapObjects(value, (part) => {
    if (part instanceof Error) {
      const trace = keepsTraces ? traces.get(part) : undefined;
      return trace === undefined ? encodeError(part) : { ...encodeError(part), [traceKey]: trace };
    }
    if (!isReference(part)) return part;
    checkActor(part as unknown as Reference);
    return { [actorKey]: part["sessionId"], id: part["id"] };
  });
}

/** Reverses {@link encode}. */
export function revive(value: unknown, findActor: (reference: Reference) => unknown): unknown {
  return mapObjects(value, (part) => {
    if (part[errorKey] === true) return reviveError(part);
    const sessionId = part[actorKey];
    return typeof sessionId === "string" ? findActor({ sessionId, id: String(part["id"]) }) : part;
  });
}

/** Copies the arrays and plain objects in a value. Actor references and everything else stay the same objects. */
export function copyOf(value: unknown): unknown {
  return mapObjects(value, (part) => part, true);
}

function isReference(part: Fields): boolean {
  return "sessionId" in part && typeof part["send"] === "function";
}

/** Keeps an error's name and message, and those of its own fields that are JSON and fit. */
function encodeError(error: Error, lengthMax = errorLengthMax): Fields {
  // User code can assign values of any type to `name` and `message`.
  const given: { readonly name: unknown; readonly message: unknown } = error;
  const message = String(given.message).slice(0, lengthMax / 4);
  const fields: [string, unknown][] = [];
  let length = message.length;
  for (const [key, field] of Object.entries(error)) {
    const encoded = encodeJson(field, key);
    if (encoded.kind === "not-json" || length + key.length + encoded.text.length > lengthMax) continue;
    length += key.length + encoded.text.length;
    fields.push([key, field]);
  }
  return { ...Object.fromEntries(fields), name: String(given.name), message, [errorKey]: true };
}

/** Encodes the stack and the causes of an error, within a size limit. */
export function traceOf({ stack, cause }: Error, depth = 0): Fields {
  const own = typeof stack === "string" ? { stack: stack.slice(0, stackLengthMax).toWellFormed() } : {};
  if (cause === undefined || depth === causesMax) return own;
  const lengthMax = errorLengthMax / 4;
  if (cause instanceof Error) {
    return { ...own, cause: { ...encodeError(cause, lengthMax), [traceKey]: traceOf(cause, depth + 1) } };
  }
  const encoded = encodeJson(cause, "cause");
  return encoded.kind === "ok" && encoded.text.length <= lengthMax ? { ...own, cause } : own;
}

/** Builds an error from its fields. It has its original class only if that is built into JavaScript. */
export function reviveError(encoded: Fields): Error {
  const { [errorKey]: _, [traceKey]: trace, name = "Error", message, ...fields } = encoded;
  const error = new (errorClasses.find((known) => known.name === name) ?? Error)(String(message));
  Object.defineProperty(error, "name", { value: name, writable: true, configurable: true });
  if (typeof trace === "object" && trace !== null) {
    traces.set(error, trace);
    const { stack, cause } = revive(trace, (reference) => reference) as Fields;
    if (typeof stack === "string") error.stack = stack;
    if (cause !== undefined)
      Object.defineProperty(error, "cause", { value: cause, writable: true, configurable: true });
  }
  // Assignment would let a field named "__proto__" replace the prototype.
  return Object.defineProperties(error, Object.getOwnPropertyDescriptors(fields));
}

/**
 * Replaces each object for which `convert` returns another. Unless `copiesAll`, only the containers on the way to it are
 * copied.
 */
function mapObjects(value: unknown, convert: Convert, copiesAll = false, outer = new Set<unknown>()): unknown {
  if (typeof value !== "object" || value === null || outer.size > depthMax || outer.has(value)) return value;
  const converted = convert(value as Fields);
  if (converted !== value || isReference(value as Fields)) return converted;
  const isArray = Array.isArray(value);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (!isArray && prototype !== null && Object.getPrototypeOf(prototype) !== null) return value;
  outer.add(value);
  const shallowCopy = (): object => (isArray ? [...value] : { ...value });
  let copy = copiesAll ? shallowCopy() : undefined;
  for (const [key, field] of Object.entries(value)) {
    const replaced = mapObjects(field, convert, copiesAll, outer);
    if (Object.is(replaced, field)) continue;
    copy ??= shallowCopy();
    Object.defineProperty(copy, key, { value: replaced });
  }
  outer.delete(value);
  return copy ?? value;
}
