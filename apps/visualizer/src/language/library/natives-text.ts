import { fail } from "../errors.ts";
import { consumeBudget, accountForArray, accountForString, type Machine } from "../machine.ts";
import { previewValue } from "./text.ts";
import type { Value } from "../types.ts";
import { errorMessages } from "../error-messages.ts";

/** A built-in string or number method. */
export type TextMethod<T> = (machine: Machine, owner: T, args: readonly Value[], name: string) => Value;

function requireString(value: Value, caller: string): string {
  return typeof value === "string" ? value : fail(errorMessages.needsArgument(caller, "a string", previewValue(value)));
}

function requireNumber(value: Value, caller: string, fallback: number): number {
  if (value === undefined) return fallback;
  return typeof value === "number" ? value : fail(errorMessages.needsArgument(caller, "a number", previewValue(value)));
}

function pad(machine: Machine, owner: string, args: readonly Value[], name: string): string {
  const length = requireNumber(args[0], name, 0);
  accountForString(machine, Math.max(length, owner.length));
  const filler = args[1] === undefined ? " " : requireString(args[1], name);
  return name === "padStart" ? owner.padStart(length, filler) : owner.padEnd(length, filler);
}

function repeat(machine: Machine, owner: string, args: readonly Value[], name: string): string {
  const count = Math.trunc(requireNumber(args[0], name, 0));
  if (!(count >= 0)) fail(errorMessages.needsArgument(name, "a non-negative number", previewValue(args[0])));
  accountForString(machine, count * owner.length);
  return owner.repeat(owner === "" ? 0 : count);
}

function split(machine: Machine, owner: string, args: readonly Value[], name: string): Value {
  const parts =
    args[0] === undefined
      ? [owner]
      : owner.split(requireString(args[0], name), args[1] === undefined ? undefined : requireNumber(args[1], name, 0));
  accountForArray(machine, parts.length);
  return parts;
}

function accountForResult(machine: Machine, result: string, touched: number = result.length): string {
  accountForString(machine, touched);
  return result;
}

function findSubstring(machine: Machine, owner: string, args: readonly Value[], name: string): number {
  const wanted = requireString(args[0], name);
  // In the worst case, a search reads each character once per character of the pattern.
  consumeBudget(machine, (owner.length >> 4) * (1 + (wanted.length >> 4)));
  return owner.indexOf(wanted, requireNumber(args[1], name, 0));
}

function toRadixString(owner: number, args: readonly Value[], name: string): string {
  const radix = requireNumber(args[0], name, 10);
  return radix >= 2 && radix < 37
    ? owner.toString(radix)
    : fail(errorMessages.needsArgument(name, "a radix from 2 to 36", previewValue(args[0])));
}

const stringImplementations: Readonly<Record<string, TextMethod<string>>> = {
  includes: (machine, owner, args, name) => findSubstring(machine, owner, args, name) >= 0,
  startsWith: (_, owner, args, name) => owner.startsWith(requireString(args[0], name), requireNumber(args[1], name, 0)),
  endsWith: (_, owner, args, name) =>
    owner.endsWith(requireString(args[0], name), requireNumber(args[1], name, owner.length)),
  indexOf: findSubstring,
  at: (_, owner, args, name) => owner.at(requireNumber(args[0], name, 0)),
  slice: (_, owner, args, name) =>
    owner.slice(requireNumber(args[0], name, 0), requireNumber(args[1], name, owner.length)),
  split,
  toUpperCase: (machine, owner) => accountForResult(machine, owner.toUpperCase()),
  toLowerCase: (machine, owner) => accountForResult(machine, owner.toLowerCase()),
  trim: (machine, owner) => accountForResult(machine, owner.trim(), owner.length),
  padStart: pad,
  padEnd: pad,
  repeat,
  toString: (_: Machine, owner: string) => owner,
};

/** The built-in string methods, by name. */
export const stringMethods: ReadonlyMap<string, TextMethod<string>> = new Map(Object.entries(stringImplementations));

/** The built-in number methods, by name. */
export const numberMethods: ReadonlyMap<string, TextMethod<number>> = new Map<string, TextMethod<number>>([
  ["toFixed", (_, owner, args, name) => owner.toFixed(Math.min(100, Math.max(0, requireNumber(args[0], name, 0))))],
  ["toString", (_, owner, args, name) => toRadixString(owner, args, name)],
]);
