import { cloneValue } from "../clone.ts";
import { fail } from "../errors.ts";
import {
  invokeCallback,
  consumeBudget,
  accountForArray,
  accountForString,
  type Machine,
  requireMutable,
} from "../machine.ts";
import { requireFunction } from "./natives-array.ts";
import { toFieldName } from "./properties.ts";
import { jsonOf, primitiveOf, previewValue, textOf } from "./text.ts";
import type { Value } from "../types.ts";
import { isContainer, isFunctionValue } from "../values.ts";
import { errorMessages } from "../error-messages.ts";

/** A built-in function that programs call by name, such as `Math.max`. */
export interface Native {
  readonly name: string;
  readonly call: (machine: Machine, args: readonly Value[]) => Value;
}

type Fields = { readonly [name: string]: Value };

function fieldsOf(machine: Machine, value: Value, caller: string): Fields {
  if (value === undefined || value === null) fail(errorMessages.needsArgument(caller, "an object", String(value)));
  if (!isContainer(value) || isFunctionValue(value)) return {};
  consumeBudget(machine, Array.isArray(value) ? value.length : 1);
  return value as Fields;
}

function accountForList(machine: Machine, list: Value[]): Value[] {
  accountForArray(machine, list.length);
  return list;
}

function assign(machine: Machine, [target, ...sources]: readonly Value[]): Value {
  if (!isContainer(target) || isFunctionValue(target)) {
    return fail(errorMessages.needsArgument("Object.assign", "an object", previewValue(target)));
  }
  requireMutable(target);
  for (const source of sources) {
    if (source === undefined || source === null) continue;
    for (const [name, value] of Object.entries(fieldsOf(machine, source, "Object.assign"))) {
      consumeBudget(machine, 1);
      (target as { [name: string]: Value })[toFieldName(name)] = value;
    }
  }
  return target;
}

function fromEntries(machine: Machine, [entries]: readonly Value[]): Value {
  if (!Array.isArray(entries))
    return fail(errorMessages.needsArgument("Object.fromEntries", "an array", previewValue(entries)));
  const result: { [name: string]: Value } = {};
  consumeBudget(machine, entries.length);
  for (const entry of entries as Value[]) {
    if (!Array.isArray(entry)) fail(errorMessages.needsArgument("Object.fromEntries", "pairs", previewValue(entry)));
    const [key, value] = entry as Value[];
    const name = toFieldName(key);
    accountForString(machine, name.length);
    result[name] = value;
  }
  return result;
}

function arrayFrom(machine: Machine, [source, mapper]: readonly Value[]): Value {
  const result = sourceElements(machine, source);
  if (mapper === undefined) return result;
  const callee = requireFunction(mapper, "Array.from");
  return result.map((element, index) => invokeCallback(machine, callee, [element, index], "Array.from"));
}

function sourceElements(machine: Machine, source: Value): Value[] {
  if (typeof source === "string") {
    accountForArray(machine, source.length);
    return Array.from(source);
  }
  if (!isContainer(source)) return fail(errorMessages.needsArgument("Array.from", "an array", previewValue(source)));
  if (Array.isArray(source)) {
    accountForArray(machine, source.length);
    return source.slice();
  }
  // As in `Array.from({ length: 3 })`.
  const parts: Fields = source;
  const wanted = Math.trunc(Number(primitiveOf(machine, parts["length"] ?? 0)));
  // A negative or NaN length would increase or corrupt the instruction budget.
  const length = wanted > 0 ? wanted : 0;
  accountForArray(machine, length);
  return Array.from({ length }, (_, index) => parts[index]);
}

function toNumbers(machine: Machine, args: readonly Value[]): number[] {
  consumeBudget(machine, args.length);
  return args.map((arg) => Number(primitiveOf(machine, arg)));
}

function cloneWithinBudget(machine: Machine, value: Value): Value {
  return cloneValue(value, (object) => {
    if (isFunctionValue(object as Value))
      fail(errorMessages.functionNotCopied((object as { readonly name: string }).name));
    consumeBudget(machine, 1 + (Array.isArray(object) ? object : Object.keys(object)).length);
  });
}

const implementations: Readonly<Record<string, Native["call"]>> = {
  Error: (m, [message]) => ({ name: "Error", message: message === undefined ? "" : textOf(m, message) }),
  "Object.keys": (m, [value]) => accountForList(m, Object.keys(fieldsOf(m, value, "Object.keys"))),
  "Object.values": (m, [value]) => accountForList(m, Object.values(fieldsOf(m, value, "Object.values"))),
  "Object.entries": (m, [value]) => accountForList(m, Object.entries(fieldsOf(m, value, "Object.entries"))),
  "Object.assign": assign,
  "Object.fromEntries": fromEntries,
  "Object.hasOwn": (m, [value, key]) => Object.hasOwn(fieldsOf(m, value, "Object.hasOwn"), toFieldName(key)),
  "Math.max": (m, args) => Math.max(...toNumbers(m, args)),
  "Math.min": (m, args) => Math.min(...toNumbers(m, args)),
  "Math.floor": (m, args) => Math.floor(toNumbers(m, args)[0] ?? Number.NaN),
  "Math.ceil": (m, args) => Math.ceil(toNumbers(m, args)[0] ?? Number.NaN),
  "Math.round": (m, args) => Math.round(toNumbers(m, args)[0] ?? Number.NaN),
  "Math.trunc": (m, args) => Math.trunc(toNumbers(m, args)[0] ?? Number.NaN),
  "Math.abs": (m, args) => Math.abs(toNumbers(m, args)[0] ?? Number.NaN),
  "Array.isArray": (_, [value]) => Array.isArray(value),
  "Array.from": arrayFrom,
  Number: (m, args) => toNumbers(m, args)[0] ?? 0,
  "Number.isInteger": (_, [value]) => Number.isInteger(value),
  String: (m, args) => (args.length === 0 ? "" : textOf(m, args[0])),
  Boolean: (_, [value]) => Boolean(value),
  "JSON.stringify": (m, args) => jsonOf(m, args[0], args[2]),
  structuredClone: (m, [value]) => cloneWithinBudget(m, value),
};

/** All built-in functions. Compiled programs refer to them by index. */
export const natives: readonly Native[] = Object.entries(implementations).map(([name, call]) => ({ name, call }));

/** The index of each built-in function, by name. */
export const nativeIndex: ReadonlyMap<string, number> = new Map(natives.map(({ name }, index) => [name, index]));
