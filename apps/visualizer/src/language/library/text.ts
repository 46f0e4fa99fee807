import { fail, LimitReached } from "../errors.ts";
import { limits } from "../limits.ts";
import { consumeBudget, accountForString, type Machine } from "../machine.ts";
import type { Value } from "../types.ts";
import { describeValue, isContainer, isFunctionValue, isPrimitive, type Primitive } from "../values.ts";
import { errorMessages } from "../error-messages.ts";

/** Converts a value to a string as JavaScript does, but rejects functions. */
export function textOf(machine: Machine, value: Value, depth = 0): string {
  if (typeof value === "string") return value;
  if (isPrimitive(value)) return String(value);
  if (isFunctionValue(value)) return fail(errorMessages.functionNotCopied(value.name));
  if (!Array.isArray(value)) return "[object Object]";
  return joinText(machine, value, ",", depth + 1);
}

/** The elements of a list as one string. Throws LimitReached for a list that contains itself. */
export function joinText(machine: Machine, list: readonly Value[], separator: string, depth = 0): string {
  if (depth > limits.valueDepth) throw new LimitReached(errorMessages.tooDeepValue);
  consumeBudget(machine, list.length);
  let text = "";
  for (let index = 0; index < list.length; index += 1) {
    const element = list[index];
    if (index > 0) text += separator;
    if (element !== undefined && element !== null) text += textOf(machine, element, depth);
    if (text.length > limits.textLength) break;
  }
  accountForString(machine, text.length);
  return text;
}

/** Converts an operand of `+`, a comparison or arithmetic to a primitive. Arrays and objects become strings. */
export function primitiveOf(machine: Machine, value: Value): Primitive {
  return isPrimitive(value) ? value : textOf(machine, value);
}

/** Serializes `value` as JSON, omitting functions and undefined as JavaScript does. */
export function jsonOf(machine: Machine, value: Value, indent: Value): string | undefined {
  const plain = toJsonValue(machine, value, 0);
  const text = JSON.stringify(plain, null, typeof indent === "number" ? Math.min(indent, 10) : 0) as string | undefined;
  if (text !== undefined) accountForString(machine, text.length);
  return text;
}

function toJsonValue(machine: Machine, value: Value, depth: number): unknown {
  if (!isContainer(value)) {
    if (typeof value === "string") accountForString(machine, value.length);
    return value;
  }
  if (isFunctionValue(value)) return undefined;
  if (depth > limits.valueDepth) return fail(errorMessages.tooDeepValue);
  consumeBudget(machine, 1 + (Array.isArray(value) ? value : Object.keys(value)).length);
  if (Array.isArray(value)) return value.map((element) => toJsonValue(machine, element, depth + 1));
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, toJsonValue(machine, field, depth + 1)]),
  );
}

/** Formats a value briefly for an error message. */
export function previewValue(value: Value): string {
  return describeValue(value, 60);
}
