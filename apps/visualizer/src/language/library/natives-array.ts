import { fail, LimitReached } from "../errors.ts";
import { limits } from "../limits.ts";
import { invokeCallback, consumeBudget, accountForArray, type Machine, requireMutable } from "../machine.ts";
import { joinText, textOf, previewValue } from "./text.ts";
import type { FunctionValue, Value } from "../types.ts";
import { isFunctionValue, isStrictlyEqual } from "../values.ts";
import { errorMessages } from "../error-messages.ts";

/** A built-in array method. */
export type ArrayMethod = (machine: Machine, list: Value[], args: readonly Value[]) => Value;

/** Checks that an argument of a native is a function, and fails otherwise. */
export function requireFunction(value: Value, caller: string): FunctionValue {
  return isFunctionValue(value) ? value : fail(errorMessages.needsFunction(caller, previewValue(value)));
}

type Visit = (element: Value, result: Value) => boolean;

const isTruthy: Visit = (_, result) => Boolean(result);

/** Calls the function with each element, its index and the list. Stops at, and returns, the first match of `visit`. */
function visitElements(
  machine: Machine,
  list: readonly Value[],
  args: readonly Value[],
  caller: string,
  visit: Visit,
): { readonly element: Value; readonly index: number } | undefined {
  const callee = requireFunction(args[0], caller);
  const { length } = list;
  consumeBudget(machine, length);
  for (let index = 0; index < length && index < list.length; index += 1) {
    const element = list[index];
    if (visit(element, invokeCallback(machine, callee, [element, index, list], caller))) return { element, index };
  }
  return undefined;
}

function toNumberOrDefault(value: Value, fallback: number): number {
  return value === undefined ? fallback : Number(typeof value === "object" ? Number.NaN : value);
}

function flatten(machine: Machine, list: readonly Value[], depth: number, level = 0): Value[] {
  if (level > limits.valueDepth) throw new LimitReached(errorMessages.tooDeepValue);
  const flat: Value[] = [];
  for (const element of list) {
    consumeBudget(machine, 1);
    if (Array.isArray(element) && depth >= 1) flat.push(...flatten(machine, element, depth - 1, level + 1));
    else flat.push(element);
    if (flat.length > limits.arrayLength) throw new LimitReached(errorMessages.listTooLong(limits.arrayLength));
  }
  return flat;
}

function sortedCopy(machine: Machine, list: readonly Value[], args: readonly Value[], caller: string): Value[] {
  if (args[0] === undefined) fail(errorMessages.needsComparison);
  const callee = requireFunction(args[0], caller);
  consumeBudget(machine, list.length);
  return list.toSorted((left, right) =>
    toNumberOrDefault(invokeCallback(machine, callee, [left, right], caller), Number.NaN),
  );
}

function reduce(machine: Machine, list: readonly Value[], args: readonly Value[]): Value {
  const callee = requireFunction(args[0], "reduce");
  if (list.length === 0 && args.length < 2) fail(errorMessages.emptyReduce);
  consumeBudget(machine, list.length);
  let total = args.length < 2 ? list[0] : args[1];
  for (let index = args.length < 2 ? 1 : 0; index < list.length; index += 1) {
    consumeBudget(machine, 1);
    total = invokeCallback(machine, callee, [total, list[index], index, list], "reduce");
  }
  return total;
}

function indexOf(machine: Machine, list: readonly Value[], [wanted, from]: readonly Value[], alsoNaN: boolean): number {
  consumeBudget(machine, list.length);
  const least = Math.trunc(toNumberOrDefault(from, 0)) || 0;
  const first = least < 0 ? list.length + least : least;
  return list.findIndex(
    (element, index) => index >= first && (isStrictlyEqual(element, wanted) || (alsoNaN && Object.is(element, wanted))),
  );
}

function push(machine: Machine, list: Value[], args: readonly Value[]): number {
  requireMutable(list);
  accountForArray(machine, list.length + args.length);
  return list.push(...args);
}

const searchMethods: Readonly<Record<string, ArrayMethod>> = {
  some: (machine, list, args) => visitElements(machine, list, args, "some", isTruthy) !== undefined,
  every: (machine, list, args) => visitElements(machine, list, args, "every", (_, result) => !result) === undefined,
  find: (machine, list, args) => visitElements(machine, list, args, "find", isTruthy)?.element,
  findIndex: (machine, list, args) => visitElements(machine, list, args, "findIndex", isTruthy)?.index ?? -1,
  includes: (machine, list, args) => indexOf(machine, list, args, true) >= 0,
  indexOf: (machine, list, args) => indexOf(machine, list, args, false),
  at: (_machine, list, args) => list.at(toNumberOrDefault(args[0], 0)),
};

const transformMethods: Readonly<Record<string, ArrayMethod>> = {
  map(machine, list, args) {
    const results: Value[] = [];
    visitElements(machine, list, args, "map", (_, result) => results.push(result) < 0);
    return results;
  },
  filter(machine, list, args) {
    const results: Value[] = [];
    visitElements(machine, list, args, "filter", (element, result) => Boolean(result) && results.push(element) < 0);
    return results;
  },
  flatMap(machine, list, args) {
    const results: Value[] = [];
    visitElements(machine, list, args, "flatMap", (_, result) => results.push(result) < 0);
    return flatten(machine, results, 1);
  },
  flat: (machine, list, args) => flatten(machine, list, toNumberOrDefault(args[0], 1)),
  slice(machine, list, args) {
    consumeBudget(machine, list.length);
    return list.slice(toNumberOrDefault(args[0], 0), toNumberOrDefault(args[1], list.length));
  },
  concat(machine, list, args) {
    let { length } = list;
    for (const arg of args) length += Array.isArray(arg) ? arg.length : 1;
    accountForArray(machine, length);
    return list.slice().concat(...args);
  },
  join: (machine, list, args) => joinText(machine, list, args[0] === undefined ? "," : textOf(machine, args[0])),
  toSorted: (machine, list, args) => sortedCopy(machine, list, args, "toSorted"),
  reduce,
  forEach: (machine, list, args) => void visitElements(machine, list, args, "forEach", () => false),
};

const mutatingMethods: Readonly<Record<string, ArrayMethod>> = {
  push,
  pop(_machine, list) {
    requireMutable(list);
    return list.pop();
  },
  shift(machine, list) {
    requireMutable(list);
    consumeBudget(machine, list.length);
    return list.shift();
  },
  sort(machine, list, args) {
    requireMutable(list);
    const order = sortedCopy(machine, list, args, "sort");
    for (let index = 0; index < order.length; index += 1) list[index] = order[index];
    return list;
  },
};

/** The built-in array methods, by name. */
export const arrayMethods: ReadonlyMap<string, ArrayMethod> = new Map(
  [searchMethods, transformMethods, mutatingMethods].flatMap((methods) => Object.entries(methods)),
);
