import { fail } from "../errors.ts";
import { accountForArray, accountForString, type Machine, requireMutable } from "../machine.ts";
import { arrayMethods } from "./natives-array.ts";
import type { Value } from "../types.ts";
import { type Container, isContainer, isFunctionValue, isPrimitive } from "../values.ts";
import { errorMessages } from "../error-messages.ts";
import { previewValue } from "./text.ts";

/** Field names that would expose JavaScript internals. Programs cannot use them. */
export const forbiddenNames: ReadonlySet<string> = new Set(["__proto__", "constructor", "prototype"]);

/** Converts a computed key to a field name. Fails for non-primitive keys and forbidden names. */
export function toFieldName(key: Value): string {
  if (typeof key === "number") return String(key);
  if (!isPrimitive(key)) return fail(errorMessages.badKey(previewValue(key)));
  if (typeof key !== "string") return String(key);
  return forbiddenNames.has(key) ? fail(errorMessages.refusedName(key)) : key;
}

/** Reads a field by name: own fields of objects, `length`; anything else is undefined, as in JavaScript. */
export function getField(owner: Value, name: string): Value {
  if (typeof owner === "object" && owner !== null) {
    if (Array.isArray(owner)) return getArrayField(owner, name);
    if (isInternal(owner, name)) return undefined;
    const value: unknown = (owner as { readonly [name: string]: Value })[name];
    // Properties inherited from JavaScript prototypes are not part of the language.
    return typeof value === "function" ? undefined : (value as Value);
  }
  if (owner === undefined || owner === null) return fail(errorMessages.readOfNothing(name, String(owner)));
  return typeof owner === "string" ? getElementOrLength(owner, name) : undefined;
}

/** Reads a field by a computed key. */
export function getProperty(owner: Value, key: Value): Value {
  if (typeof key === "number" && (Array.isArray(owner) || typeof owner === "string")) return owner[key] as Value;
  return getField(owner, toFieldName(key));
}

/** Sets a field of an object, an element of an array, or makes an array shorter through `length`. */
export function setProperty(machine: Machine, owner: Value, key: Value, value: Value): void {
  const container = requireMutableContainer(owner, key);
  machine.thread.allocated += 1;
  if (!Array.isArray(container)) {
    const name = toFieldName(key);
    accountForString(machine, name.length);
    container[name] = value;
  } else if (key === "length") setLength(container, value);
  else {
    const index = typeof key === "number" ? key : Number(toFieldName(key));
    if (!Number.isInteger(index) || index < 0 || index > container.length) {
      fail(errorMessages.badIndex(previewValue(key), container.length));
    }
    if (index === container.length) accountForArray(machine, index + 1);
    container[index] = value;
  }
}

/** Deletes a field of an object. */
export function deleteProperty(owner: Value, key: Value): void {
  const container = requireMutableContainer(owner, key);
  if (Array.isArray(container)) fail(errorMessages.noDelete);
  delete container[toFieldName(key)];
}

/** Whether the field is an own property of an object or array. */
export function hasField(owner: Value, key: Value): boolean {
  if (!isContainer(owner) || isFunctionValue(owner)) return fail(errorMessages.notInObject(previewValue(owner)));
  return Object.hasOwn(owner, toFieldName(key));
}

function requireMutableContainer(owner: Value, key: Value): Container {
  if (owner === undefined || owner === null) {
    return fail(errorMessages.writeOfNothing(toFieldName(key), String(owner)));
  }
  if (!isContainer(owner) || isFunctionValue(owner)) return fail(errorMessages.notAContainer(previewValue(owner)));
  requireMutable(owner);
  return owner;
}

function isInternal(owner: Value, name: string): boolean {
  return (name === "code" || name === "scope") && isFunctionValue(owner);
}

function getArrayField(list: readonly Value[], name: string): Value {
  if (arrayMethods.has(name)) fail(errorMessages.methodAsValue(name));
  return getElementOrLength(list, name);
}

function getElementOrLength(sequence: string | readonly Value[], name: string): Value {
  if (name === "length") return sequence.length;
  const index = Number(name);
  return Number.isInteger(index) && String(index) === name ? sequence[index] : undefined;
}

function setLength(list: Value[], length: Value): void {
  if (typeof length !== "number" || !Number.isInteger(length) || length < 0 || length > list.length) {
    return fail(errorMessages.badLength(previewValue(length)));
  }
  list.length = length;
}
