import { describeThrown } from "./text.ts";

/** A value that JSON represents without loss. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | {
      readonly [key: string]: Json;
    };

/** The result of {@link encodeJson}: the JSON string, or the reason why the value cannot be encoded. */
export type Encoded =
  | { readonly kind: "ok"; readonly text: string }
  | {
      readonly kind: "not-json";
      /** The problem and its location, such as "undefined at state.signed[1] is not JSON-serializable". */
      readonly message: string;
    };

// Bounds the recursion below, so that deeply nested input cannot overflow the stack.
const depthMax = 200;

/**
 * Encodes a value as JSON, with keys in insertion order. Anything that `JSON.stringify` would drop or convert
 * (undefined, NaN, bigint, functions, symbols, class instances) and cycles are reported with their path, which starts
 * with `name`. The one exception is a property set to undefined, which is omitted.
 */
export function encodeJson(value: unknown, name: string): Encoded {
  try {
    return { kind: "ok", text: encodeValue(value, { name, parent: undefined, value: undefined, depth: 0 }) };
  } catch (thrown) {
    // A getter or a proxy inside the value can also throw.
    const message = thrown instanceof Refusal ? thrown.message : `${name} cannot be read: ${describeThrown(thrown)}`;
    return { kind: "not-json", message };
  }
}

/** Like {@link encodeJson}, but throws a TypeError for a value that is not JSON. */
export function jsonText(value: unknown, name: string): string {
  const encoded = encodeJson(value, name);
  if (encoded.kind === "not-json") throw new TypeError(encoded.message);
  return encoded.text;
}

/** The location of a value. `value` is its container, which is used to detect cycles. */
interface Place {
  readonly name: string | number;
  readonly parent: Place | undefined;
  readonly value: object | undefined;
  readonly depth: number;
}

class Refusal extends Error {}

function encodeValue(value: unknown, place: Place): string {
  switch (typeof value) {
    case "string":
    case "boolean":
      return JSON.stringify(value);
    case "number":
      if (!Number.isFinite(value)) throw refusal(String(value), place);
      return JSON.stringify(value);
    case "object":
      return value === null ? "null" : encodeContainer(value, place);
    case "undefined":
      throw refusal("undefined", place);
    default:
      throw refusal(`a ${typeof value}`, place);
  }
}

function encodeContainer(value: object, place: Place): string {
  if (place.depth > depthMax)
    throw new Refusal(`${nameOf(place).slice(0, 100)}… is nested more than ${depthMax} levels deep`);
  for (let outer: Place | undefined = place; outer !== undefined; outer = outer.parent) {
    if (outer.value === value) throw refusal("a cycle", place);
  }
  return Array.isArray(value) ? encodeArray(value, place) : encodeObject(value, place);
}

function encodeArray(value: readonly unknown[], place: Place): string {
  if (Object.keys(value).length > value.length) throw refusal("an array with named properties", place);
  const items: string[] = [];
  for (let index = 0; index < value.length; index++) {
    items.push(encodeValue(value[index], inside(value, index, place)));
  }
  return `[${items.join(",")}]`;
}

function encodeObject(value: object, place: Place): string {
  if (!isPlain(value)) throw refusal(`an instance of ${className(value)}`, place);
  if (Object.getOwnPropertySymbols(value).length > 0) throw refusal("an object with symbol keys", place);
  const fields: string[] = [];
  for (const [key, field] of Object.entries(value)) {
    if (field === undefined) continue;
    fields.push(`${JSON.stringify(key)}:${encodeValue(field, inside(value, key, place))}`);
  }
  return `{${fields.join(",")}}`;
}

function inside(value: object, name: string | number, parent: Place): Place {
  return { name, parent, value, depth: parent.depth + 1 };
}

/** Checks the shape of the prototype chain, so that plain objects from another realm are accepted. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function className(value: object): string {
  const name: unknown = (value as { readonly constructor?: { readonly name?: unknown } }).constructor?.name;
  return typeof name === "string" && name !== "" ? name : "a class";
}

function refusal(what: string, place: Place): Refusal {
  return new Refusal(`${what} at ${nameOf(place)} is not JSON-serializable`);
}

function nameOf(place: Place): string {
  const { name, parent } = place;
  if (parent === undefined) return String(name);
  const step =
    typeof name === "number"
      ? `[${name}]`
      : /^[\p{L}_$][\p{L}\p{N}_$]*$/u.test(name)
        ? `.${name}`
        : `[${JSON.stringify(name)}]`;
  return `${nameOf(parent)}${step}`;
}
