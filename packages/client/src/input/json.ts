import { messageOf } from "@quorate/primitives";
import { cutText } from "@quorate/protos/calls";
import { QuorateError, createError } from "../error.ts";
import { describeValue, invalidArgument, requireValidSize } from "./validate.ts";

/**
 * Encodes a transition's input as JSON, or as an empty string if it is undefined. Rejects values that JSON would
 * silently drop or change. `field` names the value in errors.
 */
export function encodeInput(input: unknown, field = "input"): string {
  if (input === undefined) return "";
  let text: string;
  try {
    text =
      JSON.stringify(input, function (this: unknown, key, value: unknown) {
        return rejectLossyValue(field, this, key, value);
      }) ?? "";
  } catch (cause) {
    if (cause instanceof QuorateError) throw cause;
    throw invalidArgument(`${field} must be JSON-serializable: ${messageOf(cause)}`);
  }
  requireValidSize(field, Buffer.byteLength(text));
  return text;
}

/**
 * Parses JSON from a node's response. The operation has succeeded, so a write is `applied` even if the JSON is
 * malformed.
 */
export function decodeJson(text: string, outcome: "applied" | "not-applied"): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw createError("INTERNAL", `the node returned invalid JSON: ${cutText(text, 100)}`, { outcome, cause });
  }
}

/** The replacer for JSON.stringify. `holder[key]` is the value before any `toJSON` call. */
function rejectLossyValue(field: string, holder: unknown, key: string, value: unknown): unknown {
  const given = (holder as Readonly<Record<string, unknown>>)[key];
  // An undefined property is simply omitted, but an undefined array element would become null.
  if (given === undefined && !Array.isArray(holder)) return value;
  if (!isLossy(given, value)) return value;
  const what = typeof given === "number" ? String(given) : describeType(given);
  const advice = what === "Promise" ? "; an await may be missing" : "";
  throw invalidArgument(`${field} must be JSON-serializable, got ${what}${key === "" ? "" : ` at "${key}"`}${advice}`);
}

function isLossy(given: unknown, value: unknown): boolean {
  if (typeof value === "number") return !Number.isFinite(value);
  if (typeof value === "string" || typeof value === "boolean") return false;
  // An invalid Date serializes as null.
  if (value === null) return given !== null;
  if (typeof value !== "object") return true;
  // Typed arrays and Buffers are lossy: parsing their JSON form does not restore them.
  if (ArrayBuffer.isView(given)) return true;
  return given === value && !Array.isArray(value) && !isPlainObject(value) && hasHiddenState(value);
}

/** Checks the shape of the prototype chain, so that plain objects from another realm also count. */
function isPlainObject(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Whether JSON would lose the content of an instance, such as a Promise, Map, Error or class with private fields. */
function hasHiddenState(value: object): boolean {
  // JSON unwraps boxed numbers, strings and booleans.
  if (typeof value.valueOf() !== "object") return false;
  const kind = Object.prototype.toString.call(value);
  return Object.keys(value).length === 0 || /^\[object (Error|Map|Set)\]$/.test(kind) || value instanceof Error;
}

function describeType(value: unknown): string {
  if (typeof value !== "object" || value === null) return typeof value;
  if (Object.prototype.toString.call(value) === "[object Date]") return "an invalid Date";
  return value.constructor?.name ?? "object";
}

/**
 * Encodes a value that JSON preserves exactly, apart from undefined properties. Throws for anything else, which keeps
 * the sockets and requests that an error refers to out of its reported data. `name` is the root of the property path in
 * the error message.
 */
export function stringifyExactly(root: unknown, name: string): string {
  const paths = new Map<unknown, string>();
  return JSON.stringify(root, function (this: Readonly<Record<string, unknown>>, key: string) {
    const [value, parent] = [this[key], paths.get(this)];
    const path = parent === undefined ? name : `${parent}${Array.isArray(this) ? `[${key}]` : `.${key}`}`;
    if (isContainer(value)) paths.set(value, path);
    else if (!isScalar(value) && !(value === undefined && parent !== undefined && !Array.isArray(this))) {
      throw invalidArgument(`${path} must be JSON, got ${describeValue(value)}`);
    }
    return value;
  });
}

function isScalar(value: unknown): boolean {
  return value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
}

function isContainer(value: unknown): boolean {
  return typeof value === "object" && value !== null && (Array.isArray(value) || isPlainObject(value));
}
