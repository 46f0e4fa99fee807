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

/** `Error(message)`: creates the object with a name and a message that programs throw. */
const makeError: Native = {
  name: "Error",
  call: (machine, [message]) => ({ name: "Error", message: message === undefined ? "" : textOf(machine, message) }),
};

/** All built-in functions. Compiled programs refer to them by index. */
export const natives: readonly Native[] = [
  makeError,
  { name: "Object.keys", call: (m, [value]) => accountForList(m, Object.keys(fieldsOf(m, value, "Object.keys"))) },
  {
    name: "Object.values",
    call: (m, [value]) => accountForList(m, Object.values(fieldsOf(m, value, "Object.values"))),
  },
  {
    name: "Object.entries",
    call: (m, [value]) => accountForList(m, Object.entries(fieldsOf(m, value, "Object.entries"))),
  },
  { name: "Object.assign", call: assign },
  { name: "Object.fromEntries", call: fromEntries },
  {
    name: "Object.hasOwn",
    call: (m, [value, key]) => Object.hasOwn(fieldsOf(m, value, "Object.hasOwn"), toFieldName(key)),
  },
  { name: "Math.max", call: (m, args) => Math.max(...toNumbers(m, args)) },
  { name: "Math.min", call: (m, args) => Math.min(...toNumbers(m, args)) },
  { name: "Math.floor", call: (m, args) => Math.floor(toNumbers(m, args)[0] ?? Number.NaN) },
  { name: "Math.ceil", call: (m, args) => Math.ceil(toNumbers(m, args)[0] ?? Number.NaN) },
  { name: "Math.round", call: (m, args) => Math.round(toNumbers(m, args)[0] ?? Number.NaN) },
  { name: "Math.trunc", call: (m, args) => Math.trunc(toNumbers(m, args)[0] ?? Number.NaN) },
  { name: "Math.abs", call: (m, args) => Math.abs(toNumbers(m, args)[0] ?? Number.NaN) },
  { name: "Array.isArray", call: (_, [value]) => Array.isArray(value) },
  { name: "Array.from", call: arrayFrom },
  { name: "Number", call: (m, args) => toNumbers(m, args)[0] ?? 0 },
  { name: "Number.isInteger", call: (_, [value]) => Number.isInteger(value) },
  { name: "String", call: (m, args) => (args.length === 0 ? "" : textOf(m, args[0])) },
  { name: "Boolean", call: (_, [value]) => Boolean(value) },
  { name: "JSON.stringify", call: (m, args) => jsonOf(m, args[0], args[2]) },
  { name: "structuredClone", call: (m, [value]) => cloneWithinBudget(m, value) },
];

/** The index of each built-in function, by name. */
export const nativeIndex: ReadonlyMap<string, number> = new Map(natives.map(({ name }, index) => [name, index]));
