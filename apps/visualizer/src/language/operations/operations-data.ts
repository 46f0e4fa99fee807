import { fail, Thrown } from "../errors.ts";
import { consumeBudget, accountForArray, accountForString, type Machine, requireMutable } from "../machine.ts";
import { deleteProperty, getProperty, getField, toFieldName, setProperty } from "../library/properties.ts";
import { previewValue, textOf } from "../library/text.ts";
import type { Scope, Value } from "../types.ts";
import { isContainer, isFunctionValue } from "../values.ts";
import { errorMessages } from "../error-messages.ts";

/** One instruction of the stack machine, with its two operands. */
export type Operation = (machine: Machine, a: number, b: number) => void;

/** The value of a top-level name before its initializer has run. Never visible outside `compile`. */
export const unset: Value = { kind: "unset" };

function pop(machine: Machine): Value {
  return machine.thread.stack.pop();
}

function peek(machine: Machine): Value {
  const { stack } = machine.thread;
  return stack[stack.length - 1];
}

function push(machine: Machine, value: Value): void {
  machine.thread.stack.push(value);
}

function ancestorScope(scope: Scope, hops: number): Scope {
  let found = scope;
  for (let left = hops; left > 0; left -= 1) found = found.up as Scope;
  return found;
}

function literalAt(machine: Machine, index: number): Value {
  return machine.program.literals[index];
}

function iterableElements(machine: Machine, value: Value): readonly Value[] {
  if (Array.isArray(value)) return value as readonly Value[];
  if (typeof value !== "string") return fail(errorMessages.notIterable(previewValue(value)));
  accountForArray(machine, value.length);
  return Array.from(value);
}

type Fields = { readonly [name: string]: Value };

function copyFields(machine: Machine, source: Fields, target: { [name: string]: Value }): void {
  let count = 1;
  for (const name in source) {
    target[name] = source[name];
    count += 1;
  }
  consumeBudget(machine, count);
}

/** The instructions that operate on the stack and on variables. */
export const variableOperations = {
  literal: (m, index) => push(m, literalAt(m, index)),
  pop: (m) => pop(m),
  dup: (m) => push(m, peek(m)),
  /** Copies the two topmost values. */
  dup2: (m) => {
    const { stack } = m.thread;
    stack.push(stack[stack.length - 2], stack[stack.length - 1]);
  },
  /** Puts a copy of the topmost value below the `count` topmost ones. */
  tuck: (m, count) => m.thread.stack.splice(-count, 0, peek(m)),
  /** Moves the value that lies `above` positions below the top of the stack to the top. */
  lift: (m, above) => {
    const [value] = m.thread.stack.splice(-1 - above, 1);
    push(m, value);
  },
  load: (m, slot) => push(m, m.frame.scope.slots[slot]),
  loadAbove: (m, slot, hops) => push(m, ancestorScope(m.frame.scope, hops).slots[slot]),
  store: (m, slot) => {
    m.frame.scope.slots[slot] = pop(m);
  },
  storeAbove: (m, slot, hops) => {
    const { slots } = ancestorScope(m.frame.scope, hops);
    requireMutable(slots);
    slots[slot] = pop(m);
  },
  clear: (m, from, to) => {
    for (let slot = from; slot < to; slot += 1) m.frame.scope.slots[slot] = undefined;
  },
  loadTop: (m, index) => {
    const value = m.program.topValues[index];
    if (value === unset) fail(errorMessages.unset(m.program.topNames[index] as string));
    push(m, value);
  },
  storeTop: (m, index) => {
    (m.program.topValues as Value[])[index] = pop(m);
  },
  loadGlobal: (m, index) => {
    const value = m.thread.globals[index];
    if (value === undefined) fail(errorMessages.noGlobal(m.program.hostNames.globals[index] as string));
    push(m, value);
  },
  pushScope: (m, size) => {
    const slots: Value[] = [];
    for (let slot = 0; slot < size; slot += 1) slots.push(undefined);
    m.frame.scope = { up: m.frame.scope, level: m.frame.scope.level + 1, slots };
  },
  /** Copies the scope, so that closures created in this iteration keep the old one. */
  freshScope: (m) => {
    const { up, level, slots } = m.frame.scope;
    m.frame.scope = { up, level, slots: slots.slice() };
  },
  popScopes: (m, level) => {
    while (m.frame.scope.level > level) m.frame.scope = m.frame.scope.up as Scope;
  },
} satisfies Record<string, Operation>;

/** The instructions for objects, arrays and destructuring. */
export const dataOperations = {
  object: (m) => {
    m.thread.allocated += 1;
    push(m, {});
  },
  setField: (m, name) => {
    const value = pop(m);
    (peek(m) as { [name: string]: Value })[literalAt(m, name) as string] = value;
  },
  setKey: (m) => {
    const value = pop(m);
    const key = toFieldName(pop(m));
    accountForString(m, key.length);
    (peek(m) as { [name: string]: Value })[key] = value;
  },
  spreadObject: (m) => {
    const source = pop(m);
    if (source === undefined || source === null) return;
    if (!isContainer(source) || isFunctionValue(source)) fail(errorMessages.notSpreadable(previewValue(source)));
    copyFields(m, source as Fields, peek(m) as { [name: string]: Value });
  },
  array: (m) => {
    m.thread.allocated += 1;
    push(m, []);
  },
  append: (m) => {
    const value = pop(m);
    (peek(m) as Value[]).push(value);
  },
  spreadArray: (m) => {
    const added = iterableElements(m, pop(m));
    const list = peek(m) as Value[];
    accountForArray(m, list.length + added.length);
    list.push(...added);
  },
  template: (m, count) => {
    const { stack } = m.thread;
    let text = "";
    for (let index = stack.length - count; index < stack.length; index += 1) text += textOf(m, stack[index]);
    for (let left = count; left > 0; left -= 1) stack.pop();
    accountForString(m, text.length);
    stack.push(text);
  },
  get: (m, name) => push(m, getField(pop(m), literalAt(m, name) as string)),
  getAt: (m) => {
    const key = pop(m);
    push(m, getProperty(pop(m), key));
  },
  /** Pops an object, a key and a value, assigns the field, and pushes the value. */
  setAt: (m) => {
    const value = pop(m);
    const key = pop(m);
    setProperty(m, pop(m), key, value);
    push(m, value);
  },
  deleteAt: (m) => {
    const key = pop(m);
    deleteProperty(pop(m), key);
    push(m, true);
  },
  element: (m, index) => push(m, iterableElements(m, pop(m))[index]),
  restElements: (m, from) => {
    const list = iterableElements(m, pop(m));
    accountForArray(m, list.length);
    push(m, list.slice(from));
  },
  restFields: (m, names) => {
    const source = pop(m);
    const rest: { [name: string]: Value } = {};
    if (!isContainer(source) || isFunctionValue(source)) fail(errorMessages.notSpreadable(previewValue(source)));
    const taken = literalAt(m, names) as readonly string[];
    copyFields(m, source as Fields, rest);
    for (const name of taken) delete rest[name];
    push(m, rest);
  },
  /** Validates the iterable of a `for` loop, and stores it and the index 0 in two slots. */
  iterate: (m, slot) => {
    const { slots } = m.frame.scope;
    slots[slot] = iterableElements(m, pop(m));
    slots[slot + 1] = 0;
  },
  throw: (m) => {
    throw new Thrown(pop(m));
  },
} satisfies Record<string, Operation>;
