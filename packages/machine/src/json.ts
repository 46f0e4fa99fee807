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
    const message =
      thrown instanceof NotJsonError ? thrown.message : `${name} cannot be read: ${describeThrown(thrown)}`;
    return { kind: "not-json", message };
  }
}

/** Like {@link encodeJson}, but throws a TypeError for a value that is not JSON. */
export function encodeJsonOrThrow(value: unknown, name: string): string {
  const encoded = encodeJson(value, name);
  if (encoded.kind === "not-json") throw new TypeError(encoded.message);
  return encoded.text;
}

/** The location of a value. `value` is its container, which is used to detect cycles. */
interface JsonPath {
  readonly name: string | number;
  readonly parent: JsonPath | undefined;
  readonly value: object | undefined;
  readonly depth: number;
}

class NotJsonError extends Error {}

function encodeValue(value: unknown, path: JsonPath): string {
  switch (typeof value) {
    case "string":
    case "boolean":
      return JSON.stringify(value);
    case "number":
      if (!Number.isFinite(value)) throw notJsonError(String(value), path);
      return JSON.stringify(value);
    case "object":
      return value === null ? "null" : encodeContainer(value, path);
    case "undefined":
      throw notJsonError("undefined", path);
    default:
      throw notJsonError(`a ${typeof value}`, path);
  }
}

function encodeContainer(value: object, path: JsonPath): string {
  if (path.depth > depthMax)
    throw new NotJsonError(`${formatPath(path).slice(0, 100)}… is nested more than ${depthMax} levels deep`);
  for (let outer: JsonPath | undefined = path; outer !== undefined; outer = outer.parent) {
    if (outer.value === value) throw notJsonError("a cycle", path);
  }
  return Array.isArray(value) ? encodeArray(value, path) : encodeObject(value, path);
}

function encodeArray(value: readonly unknown[], path: JsonPath): string {
  if (Object.keys(value).length > value.length) throw notJsonError("an array with named properties", path);
  const items: string[] = [];
  for (let index = 0; index < value.length; index++) {
    items.push(encodeValue(value[index], childPath(value, index, path)));
  }
  return `[${items.join(",")}]`;
}

function encodeObject(value: object, path: JsonPath): string {
  if (!isPlainObject(value)) throw notJsonError(`an instance of ${className(value)}`, path);
  if (Object.getOwnPropertySymbols(value).length > 0) throw notJsonError("an object with symbol keys", path);
  const fields: string[] = [];
  for (const [key, field] of Object.entries(value)) {
    if (field === undefined) continue;
    fields.push(`${JSON.stringify(key)}:${encodeValue(field, childPath(value, key, path))}`);
  }
  return `{${fields.join(",")}}`;
}

function childPath(value: object, name: string | number, parent: JsonPath): JsonPath {
  return { name, parent, value, depth: parent.depth + 1 };
}

/** Checks the shape of the prototype chain, so that plain objects from another realm are accepted. */
export function isPlainObject(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function className(value: object): string {
  const name: unknown = (value as { readonly constructor?: { readonly name?: unknown } }).constructor?.name;
  return typeof name === "string" && name !== "" ? name : "a class";
}

function notJsonError(what: string, path: JsonPath): NotJsonError {
  return new NotJsonError(`${what} at ${formatPath(path)} is not JSON-serializable`);
}

function formatPath(path: JsonPath): string {
  const { name, parent } = path;
  if (parent === undefined) return String(name);
  const step =
    typeof name === "number"
      ? `[${name}]`
      : /^[\p{L}_$][\p{L}\p{N}_$]*$/u.test(name)
        ? `.${name}`
        : `[${JSON.stringify(name)}]`;
  return `${formatPath(parent)}${step}`;
}
