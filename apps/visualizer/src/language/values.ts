import { limits } from "./limits.ts";
import type { FunctionValue, Value } from "./types.ts";
import { errorMessages } from "./error-messages.ts";

/** A value cannot be copied or keyed because it is too large, too deeply nested, cyclic or contains a function. */
export class ValueError extends Error {}

/** An array or object of the language. Functions are objects too, so check `isFunctionValue` first where it matters. */
export type Container = Value[] | { [name: string]: Value };

/** Whether a value is a user-defined or built-in function. */
export function isFunctionValue(value: Value): value is FunctionValue {
  if (typeof value !== "object" || value === null) return false;
  return (value as Partial<FunctionValue>).prototype === "function";
}

/** A value that is not an array, object or function. */
export type Primitive = undefined | null | boolean | number | string;

/** Whether a value is not an array, object or function. */
export function isPrimitive(value: Value): value is Primitive {
  return !isContainer(value);
}

/** Whether a value is an array or an object. */
export function isContainer(value: Value): value is Container {
  return typeof value === "object" && value !== null;
}

/** The fields of a plain object; empty for any other value. */
export function fieldsOf(value: Value): Readonly<Record<string, Value>> {
  return isContainer(value) && !Array.isArray(value) ? value : {};
}

/** Implements `===`. Two function values with the same code and captured variables are equal. */
export function isStrictlyEqual(left: Value, right: Value): boolean {
  if (left === right) return true;
  if (!isFunctionValue(left) || !isFunctionValue(right)) return false;
  return left.code === right.code && left.scope === right.scope;
}

/** A deep copy without sharing. Throws ValueError for a value that contains itself, is too large, or holds a function. */
export function copyValue(value: Value): Value {
  let budget: number = limits.threadSize;
  const copy = (source: Value, depth: number): Value => {
    if (!isContainer(source)) return source;
    if (isFunctionValue(source)) throw new ValueError(errorMessages.functionNotCopied(source.name));
    if (depth > limits.valueDepth) throw new ValueError(errorMessages.tooDeepValue);
    const names = Array.isArray(source) ? source : Object.keys(source);
    budget -= 1 + names.length;
    if (budget < 0) throw new ValueError(errorMessages.tooLargeValue(limits.threadSize));
    if (Array.isArray(source)) return source.map((element) => copy(element, depth + 1));
    const target: { [name: string]: Value } = {};
    for (const name of names as readonly string[]) target[name] = copy(source[name], depth + 1);
    return target;
  };
  return copy(value, 0);
}

/** Freezes a value and everything reachable from it, including captured variables. */
export function freezeDeep(value: Value): void {
  const queue: object[] = isContainer(value) ? [value] : [];
  for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
    if (Object.isFrozen(next)) continue;
    Object.freeze(next);
    for (const child of Object.values(next)) if (typeof child === "object" && child !== null) queue.push(child);
  }
}

const plainName = /^[A-Za-z_$][\w$]*$/;

/** Short text like `{ ballot: 101, value: undefined }`, at most `limit` characters, cut with `…`. */
export function describeValue(value: Value, limit = 200): string {
  let text = "";
  const write = (part: Value, depth: number): void => {
    if (text.length > limit) return;
    if (typeof part === "string") text += JSON.stringify(part.slice(0, limit + 1));
    else if (isPrimitive(part)) text += Object.is(part, -0) ? "-0" : String(part);
    else if (isFunctionValue(part)) text += `${part.name || "function"}()`;
    else if (depth > limits.valueDepth) text += "…";
    else if (Array.isArray(part)) writeList(part, depth);
    else writeObject(part as { readonly [name: string]: Value }, depth);
  };
  const writeList = (list: readonly Value[], depth: number): void => {
    text += "[";
    for (let index = 0; index < list.length && text.length <= limit; index += 1) {
      if (index > 0) text += ", ";
      write(list[index], depth + 1);
    }
    text += "]";
  };
  const writeObject = (object: { readonly [name: string]: Value }, depth: number): void => {
    const names = Object.keys(object);
    if (names.length === 0) {
      text += "{}";
      return;
    }
    let separator = "{ ";
    for (const name of names) {
      if (text.length > limit) return;
      text += `${separator}${plainName.test(name) ? name : JSON.stringify(name.slice(0, limit + 1))}: `;
      write(object[name], depth + 1);
      separator = ", ";
    }
    text += " }";
  };
  write(value, 0);
  return text.length > limit ? `${text.slice(0, limit - 1)}…` : text;
}
