import { fail } from "../errors.ts";
import { limits } from "../limits.ts";
import { beginCall, consumeBudget, codeAt, enterTopFrame, type Machine } from "../machine.ts";
import { checkSize } from "../measure.ts";
import { arrayMethods } from "../library/natives-array.ts";
import { natives } from "../library/natives-global.ts";
import { numberMethods, stringMethods } from "../library/natives-text.ts";
import type { Operation } from "./operations-data.ts";
import { getField, toFieldName } from "../library/properties.ts";
import { previewValue } from "../library/text.ts";
import type { FunctionValue, Value } from "../types.ts";
import { isFunctionValue } from "../values.ts";
import { errorMessages } from "../error-messages.ts";

/** Encodes a call in one operand: the argument count (-1 for a list on the stack) and whether the call is awaited. */
export function encodeCallOperand(count: number, awaited: boolean): number {
  return ((count + 1) << 1) | (awaited ? 1 : 0);
}

/** Pushes a call's arguments unless they are already on the stack, and returns their number. */
function pushArguments(machine: Machine, shape: number): number {
  const count = (shape >> 1) - 1;
  if (count >= 0) return count;
  const { stack } = machine.thread;
  const list = stack.pop() as readonly Value[];
  for (const value of list) stack.push(value);
  return list.length;
}

function popArguments(machine: Machine, count: number, extra: number): Value[] {
  const { stack } = machine.thread;
  const args: Value[] = [];
  for (let index = stack.length - count; index < stack.length; index += 1) args.push(stack[index]);
  for (let left = count + extra; left > 0; left -= 1) stack.pop();
  return args;
}

function callUserFunction(
  m: Machine,
  callee: { code: number; scope: FunctionValue["scope"] },
  shape: number,
  count: number,
  extra: number,
): void {
  const code = codeAt(m.program, callee.code);
  if (code.isAsync && (shape & 1) === 0) fail(errorMessages.notAwaitedCall(code.name));
  beginCall(m, callee.code, callee.scope, count, extra);
}

function callValue(m: Machine, callee: Value, what: string, shape: number, count: number, extra: number): void {
  if (!isFunctionValue(callee)) return fail(errorMessages.notAFunction(what, previewValue(callee)));
  if (callee.code >= 0) callUserFunction(m, callee, shape, count, extra);
  else m.thread.stack.push(m.callNative(m, callee, popArguments(m, count, extra)));
}

function callMethod(m: Machine, name: string, shape: number, count: number, extra: number): void {
  const { stack } = m.thread;
  const owner = stack[stack.length - count - extra];
  consumeBudget(m, 1);
  if (Array.isArray(owner)) {
    const method = arrayMethods.get(name) ?? fail(errorMessages.methodMissing(name, "an array"));
    stack.push(method(m, owner, popArguments(m, count, extra)));
  } else if (typeof owner === "string") {
    const method = stringMethods.get(name) ?? fail(errorMessages.methodMissing(name, "a string"));
    stack.push(method(m, owner, popArguments(m, count, extra), name));
  } else if (typeof owner === "number") {
    const method = numberMethods.get(name) ?? fail(errorMessages.methodMissing(name, "a number"));
    stack.push(method(m, owner, popArguments(m, count, extra), name));
  } else {
    callValue(m, getField(owner, name), `\`${name}\``, shape, count, extra);
  }
}

/** The instructions for calls, returns and function values. */
export const callOperations = {
  callTop: (m, code, shape) => callUserFunction(m, { code, scope: null }, shape, pushArguments(m, shape), 0),
  call: (m, _, shape) => {
    const { stack } = m.thread;
    const count = pushArguments(m, shape);
    callValue(m, stack[stack.length - count - 1], "The called value", shape, count, 1);
  },
  callMethod: (m, name, shape) => {
    callMethod(m, m.program.literals[name] as string, shape, pushArguments(m, shape), 1);
  },
  /** Calls a method by computed key. The stack holds the object, the key and the arguments. */
  callAt: (m, _, shape) => {
    const count = pushArguments(m, shape);
    const { stack } = m.thread;
    const key = stack[stack.length - count - 1];
    const owner = stack[stack.length - count - 2];
    if (Array.isArray(owner) && typeof key === "number") callValue(m, owner[key], "The called value", shape, count, 2);
    else callMethod(m, toFieldName(key), shape, count, 2);
  },
  callNative: (m, index, shape) => {
    consumeBudget(m, 1);
    const native = natives[index] as (typeof natives)[number];
    m.thread.stack.push(native.call(m, popArguments(m, pushArguments(m, shape), 0)));
  },
  callHost: (m, index, shape) => {
    const host = m.program.hostNames.awaitable[index] as string;
    if (m.nesting > 0) fail(errorMessages.hostInSyncCode(host));
    m.thread.state = { kind: "waiting", host, args: popArguments(m, pushArguments(m, shape), 0) };
    m.running = false;
  },
  return: (m) => {
    const { frames, stack } = m.thread;
    const value = stack.pop();
    const { base } = m.frame;
    while (stack.length > base) stack.pop();
    frames.pop();
    if (m.watched?.code === m.frame.code) m.watched.watch.onEnd({ value });
    if (frames.length === m.floor) {
      m.result = value;
      m.running = false;
    } else {
      enterTopFrame(m);
      stack.push(value);
    }
  },
  native: (m, index) => {
    const { name } = natives[index] as (typeof natives)[number];
    m.thread.stack.push({ prototype: "function", name, code: -1 - index, scope: null });
  },
  /** `usesOuter` is 1 for functions that capture outer variables. */
  closure: (m, code, usesOuter) => {
    const { name } = codeAt(m.program, code);
    m.thread.allocated += 1;
    m.thread.stack.push({ prototype: "function", name, code, scope: usesOuter === 1 ? m.frame.scope : null });
  },
} satisfies Record<string, Operation>;

/** The instructions for statement boundaries, jumps and loops. */
export const flowOperations = {
  statement: (m) => {
    if (m.trace !== undefined) traceLine(m);
    if (m.nesting > 0) return;
    checkSize(m.thread);
    if (m.steps > 0) {
      m.steps -= 1;
      m.budget = limits.instructionsPerStep;
    } else {
      m.frame.pc -= 3;
      m.running = false;
    }
  },
  jump: (m, target) => {
    m.frame.pc = target;
  },
  jumpIfFalse: (m, target) => {
    if (!m.thread.stack.pop()) m.frame.pc = target;
  },
  /** Short-circuit operators: if the value determines the result, keep it and jump; otherwise drop it. */
  "&&": (m, target) => shortCircuit(m, target, (value) => !value),
  "||": (m, target) => shortCircuit(m, target, Boolean),
  "??": (m, target) => shortCircuit(m, target, (value) => value !== undefined && value !== null),
  unlessUndefined: (m, target) => shortCircuit(m, target, (value) => value !== undefined),
  /** Short-circuits an optional chain: a nullish value becomes undefined. */
  endIfNothing: (m, target) => {
    const { stack } = m.thread;
    const value = stack[stack.length - 1];
    if (value !== undefined && value !== null) return;
    stack[stack.length - 1] = undefined;
    m.frame.pc = target;
  },
  /** Puts the next element on the stack, or leaves the loop. */
  forOf: (m, target, slot) => {
    const { slots } = m.frame.scope;
    const list = slots[slot] as readonly Value[];
    const index = slots[slot + 1] as number;
    if (index >= list.length) m.frame.pc = target;
    else {
      m.thread.stack.push(list[index]);
      slots[slot + 1] = index + 1;
    }
  },
} satisfies Record<string, Operation>;

function shortCircuit(machine: Machine, target: number, decides: (value: Value) => boolean): void {
  const { stack } = machine.thread;
  if (decides(stack[stack.length - 1])) machine.frame.pc = target;
  else stack.pop();
}

function traceLine(machine: Machine): void {
  const code = codeAt(machine.program, machine.frame.code);
  const line = code.lines[(machine.frame.pc - 3) / 3] as number;
  const lines = machine.trace as NonNullable<Machine["trace"]>;
  if (!lines.some((known) => known.line === line && known.source === code.source))
    lines.push({ source: code.source, line });
}
