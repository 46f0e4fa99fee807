import type { Scope, StepResult, Thread, Value } from "./types.ts";
import { isContainer } from "./values.ts";

type Copies = Map<object, object>;

/**
 * Deep-copies a thread. The copy shares no mutable state with the original and preserves its internal aliasing. Frozen
 * values are assumed to be deeply frozen, as constants are, and are not copied.
 */
export function cloneThread(thread: Thread): Thread {
  const copies: Copies = new Map();
  const unfinished: object[] = [];
  const copyOf = (source: object): object => {
    const known = copies.get(source);
    if (known !== undefined) return known;
    if (!Object.isExtensible(source)) return source;
    const copy: object = Array.isArray(source) ? source.slice() : { ...source };
    copies.set(source, copy);
    unfinished.push(copy);
    return copy;
  };
  const copyList = (values: readonly Value[]): Value[] =>
    values.map((value) => (isContainer(value) ? (copyOf(value) as Value) : value));
  const clone: Thread = {
    frames: thread.frames.map((frame) => ({
      code: frame.code,
      pc: frame.pc,
      base: frame.base,
      scope: copyOf(frame.scope) as Scope,
    })),
    stack: copyList(thread.stack),
    globals: copyList(thread.globals),
    state: cloneState(thread.state, copyList),
    allocated: thread.allocated,
  };
  for (let next = unfinished.pop(); next !== undefined; next = unfinished.pop()) copyChildren(next, copyOf);
  return clone;
}

/**
 * Returns a mutable copy of a value that preserves internal aliasing. `onVisit` is called for each object before it is
 * copied.
 */
export function cloneValue(value: Value, onVisit: (object: object) => void): Value {
  if (!isContainer(value)) return value;
  const copies: Copies = new Map();
  const unfinished: object[] = [];
  const copyOf = (source: object): object => {
    const known = copies.get(source);
    if (known !== undefined) return known;
    onVisit(source);
    const copy: object = Array.isArray(source) ? source.slice() : { ...source };
    copies.set(source, copy);
    unfinished.push(copy);
    return copy;
  };
  const clone = copyOf(value) as Value;
  for (let next = unfinished.pop(); next !== undefined; next = unfinished.pop()) copyChildren(next, copyOf);
  return clone;
}

function cloneState(state: StepResult, copyList: (values: readonly Value[]) => Value[]): StepResult {
  if (state.kind === "waiting") return { kind: "waiting", host: state.host, args: copyList(state.args) };
  if (state.kind === "returned") return { kind: "returned", value: copyList([state.value])[0] };
  return state;
}

function copyChildren(copy: object, copyOf: (source: object) => object): void {
  if (Array.isArray(copy)) {
    for (let index = 0; index < copy.length; index += 1) {
      const element: unknown = copy[index];
      if (typeof element === "object" && element !== null) copy[index] = copyOf(element);
    }
    return;
  }
  const fields = copy as Record<string, unknown>;
  for (const name in fields) {
    const field = fields[name];
    if (typeof field === "object" && field !== null) fields[name] = copyOf(field);
  }
}
