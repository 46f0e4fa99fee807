import { encodeJson } from "@quorate/machine";

/** The identity of an actor within its instance. */
export interface Reference {
  readonly id: string;
  /** Unique within the instance and never reused, unlike `id`. */
  readonly sessionId: string;
}

const actorKey = "quorate.actor";
const errorKey = "quorate.error";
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
 */
export function encode(value: unknown, checkActor: (actor: Reference) => void): unknown {
  return mapObjects(value, (part) => {
    if (part instanceof Error) return encodeError(part);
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
function encodeError(error: Error): Fields {
  // User code can assign values of any type to `name` and `message`.
  const given: { readonly name: unknown; readonly message: unknown } = error;
  const message = String(given.message).slice(0, errorLengthMax / 4);
  const fields: [string, unknown][] = [];
  let length = message.length;
  for (const [key, field] of Object.entries(error)) {
    const encoded = encodeJson(field, key);
    if (encoded.kind === "not-json" || length + key.length + encoded.text.length > errorLengthMax) continue;
    length += key.length + encoded.text.length;
    fields.push([key, field]);
  }
  return { ...Object.fromEntries(fields), name: String(given.name), message, [errorKey]: true };
}

/** Builds an error from its fields. It has its original class only if that is built into JavaScript. */
export function reviveError(encoded: Fields): Error {
  const { [errorKey]: _, name = "Error", message, ...fields } = encoded;
  const error = new (errorClasses.find((known) => known.name === name) ?? Error)(String(message));
  Object.defineProperty(error, "name", { value: name, writable: true, configurable: true });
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
