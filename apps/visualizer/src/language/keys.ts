import { limits } from "./limits.ts";
import type { Scope, Thread, Value } from "./types.ts";
import { isContainer, isFunctionValue, ValueError } from "./values.ts";
import { errorMessages } from "./error-messages.ts";

const constants = new WeakMap<object, string>();
let constantCount = 0;

/** Objects of constants are shared by all threads of a program, and code can distinguish them from equal copies. */
function constantKey(object: object): string | undefined {
  if (Object.isExtensible(object)) return undefined;
  return constants.getOrInsertComputed(object, () => `C${++constantCount};`);
}

/**
 * A key that is equal exactly for threads of one program in equal states. Structure and aliasing matter; identity
 * matters only for constants. Objects are numbered in traversal order and written once.
 */
export function threadKey(thread: Thread): string {
  const objects = new Numbering<object>();
  const scopes = new Numbering<Scope>();
  const scopeReference = (scope: Scope): string => `@${constantKey(scope) ?? scopes.numberOf(scope)};`;
  const itemKey = (value: Value): string => {
    if (!isContainer(value)) return primitiveKey(value);
    if (!isFunctionValue(value)) return constantKey(value) ?? `#${objects.numberOf(value)};`;
    return value.scope === null ? `F${value.code};` : `F${value.code}${scopeReference(value.scope)}`;
  };
  let key = stateKey(thread, itemKey);
  for (const frame of thread.frames) {
    key += `|${frame.code},${frame.pc},${frame.base}${scopeReference(frame.scope)}`;
  }
  key += "|";
  for (const value of thread.stack) key += itemKey(value);
  key += "|";
  for (const value of thread.globals) key += itemKey(value);
  // Writing an entry may discover more entries of either kind.
  for (;;) {
    const scope = scopes.next();
    const object = scope === undefined ? objects.next() : undefined;
    if (scope !== undefined) key += scopeKey(scope, itemKey, scopeReference);
    else if (object !== undefined) key += objectKey(object, itemKey);
    else return key;
  }
}

/**
 * Returns a key that is equal if and only if the values are structurally equal. Throws ValueError if the value is too
 * large or too deeply nested.
 */
export function valueKey(value: Value): string {
  let budget: number = limits.threadSize;
  const serialize = (part: Value, depth: number): string => {
    budget -= 1;
    if (budget < 0) throw new ValueError(errorMessages.tooLargeValue(limits.threadSize));
    if (!isContainer(part)) return primitiveKey(part);
    if (depth > limits.valueDepth) throw new ValueError(errorMessages.tooDeepValue);
    if (isFunctionValue(part)) return `F${part.code};`;
    let key = "";
    if (Array.isArray(part)) {
      for (const element of part) key += serialize(element, depth + 1);
      return `[${key}]`;
    }
    for (const name in part) key += `${name.length}:${name}${serialize(part[name], depth + 1)}`;
    return `{${key}}`;
  };
  return serialize(value, 0);
}

/** Whether two values are structurally equal. Values that have no `valueKey` are compared as object graphs. */
export function isStructurallyEqual(left: Value, right: Value): boolean {
  try {
    return valueKey(left) === valueKey(right);
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    return graphKey(left) === graphKey(right);
  }
}

/** Like `threadKey`, for a single value of any size, including the variables that its functions capture. */
export function graphKey(value: Value): string {
  return threadKey({ frames: [], stack: [value], globals: [], state: { kind: "paused" }, allocated: 0 });
}

function stateKey({ state }: Thread, itemKey: (value: Value) => string): string {
  if (state.kind === "waiting") return `w${state.host}(${state.args.map(itemKey).join("")})`;
  if (state.kind === "returned") return `r${itemKey(state.value)}`;
  return state.kind === "failed" ? `f${state.message}` : "p";
}

function objectKey(object: object, itemKey: (value: Value) => string): string {
  if (Array.isArray(object)) {
    let key = "[";
    for (const element of object as Value[]) key += itemKey(element);
    return key;
  }
  let key = "{";
  const fields = object as { readonly [name: string]: Value };
  for (const name in fields) key += `${name.length}:${name}${itemKey(fields[name])}`;
  return key;
}

function scopeKey(
  { up, level, slots }: Scope,
  itemKey: (value: Value) => string,
  scopeReference: (scope: Scope) => string,
): string {
  let key = up === null ? `S${level};` : `S${level}${scopeReference(up)}`;
  for (const value of slots) key += itemKey(value);
  return key;
}

function primitiveKey(value: Value): string {
  if (typeof value === "number") return Object.is(value, -0) ? "-0;" : `${value};`;
  if (typeof value === "string") return `"${value.length}:${value}`;
  if (value === undefined) return "u";
  if (value === null) return "n";
  return value === true ? "t" : "f";
}

/** Numbers objects in the order of their first lookup, and yields them in that order. */
class Numbering<T extends object> {
  readonly #numbers = new Map<object, number>();
  readonly #reached: T[] = [];
  #nextIndex = 0;

  numberOf(object: T): number {
    const known = this.#numbers.get(object);
    if (known !== undefined) return known;
    this.#numbers.set(object, this.#reached.length);
    return this.#reached.push(object) - 1;
  }

  next(): T | undefined {
    const next = this.#reached[this.#nextIndex];
    if (next !== undefined) this.#nextIndex += 1;
    return next;
  }
}
