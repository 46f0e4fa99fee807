import { fail, LimitReached } from "./errors.ts";
import { limits } from "./limits.ts";
import type { Frame, FunctionCode, FunctionValue, Program, Scope, SourceLine, Thread, Value, Watch } from "./types.ts";
import { errorMessages } from "./error-messages.ts";

/** The interpreter state of a running thread, kept only between two statement boundaries. */
export interface Machine {
  readonly program: Program;
  readonly thread: Thread;
  /**
   * Runs until `running` is false. Like `callNative`, it is a field so that natives can call back without importing the
   * loop.
   */
  readonly run: (machine: Machine) => void;
  /** Calls a built-in function value. */
  readonly callNative: (machine: Machine, callee: FunctionValue, args: readonly Value[]) => Value;
  frame: Frame;
  instructions: Int32Array;
  running: boolean;
  /** The number of statements that may still begin before the interpreter pauses. */
  steps: number;
  /** Instructions left for this step. */
  budget: number;
  /** Positive inside calls that run without pausing: boundaries do not stop execution, and host calls fail. */
  nesting: number;
  /** The call stack depth at which the innermost `run` returns. */
  floor: number;
  result: Value;
  readonly trace: SourceLine[] | undefined;
  /** The observer to notify of calls to the function with this code index. */
  watched: { readonly code: number; readonly watch: Watch } | undefined;
}

/**
 * Deducts `count` elements that an operation reads or allocates from the step's budget. Throws LimitReached if the
 * budget is exhausted.
 */
export function consumeBudget(machine: Machine, count: number): void {
  machine.budget -= count;
  machine.thread.allocated += count;
  if (machine.budget < 0) throw new LimitReached(errorMessages.tooLongStep);
}

/** Checks the length of a new array against the limit, and deducts it from the step's budget. */
export function accountForArray(machine: Machine, length: number): void {
  if (length > limits.arrayLength) throw new LimitReached(errorMessages.listTooLong(limits.arrayLength));
  consumeBudget(machine, length);
}

/** Checks the length of a new string against the limit, and deducts it from the step's budget. */
export function accountForString(machine: Machine, length: number): void {
  if (length > limits.textLength) throw new LimitReached(errorMessages.textTooLong(limits.textLength));
  consumeBudget(machine, length >> 4);
}

/** Fails if the container is part of a constant. */
export function requireMutable(container: object): void {
  if (!Object.isExtensible(container)) fail(errorMessages.frozen);
}

/** The function code at an index. Throws if the index is out of range. */
export function codeAt(program: Program, index: number): FunctionCode {
  const code = program.functions[index];
  if (code === undefined) throw new LimitReached(errorMessages.foreignFunction);
  return code;
}

/** Makes the topmost frame the one that runs. */
export function enterTopFrame(machine: Machine): void {
  const { frames } = machine.thread;
  const frame = frames[frames.length - 1] as Frame;
  machine.frame = frame;
  machine.instructions = codeAt(machine.program, frame.code).instructions;
}

/** Begins a call whose arguments are the top `count` stack values. Pops them, and the `extra` values below them. */
export function beginCall(machine: Machine, index: number, scope: Scope | null, count: number, extra: number): void {
  const { stack, frames } = machine.thread;
  if (frames.length >= limits.frames) throw new LimitReached(errorMessages.tooManyFrames(limits.frames));
  const code = codeAt(machine.program, index);
  const slots: Value[] = [];
  const first = stack.length - count;
  for (let slot = 0; slot < code.slotCount; slot += 1) {
    slots.push(slot < code.parameterCount && slot < count ? stack[first + slot] : undefined);
  }
  if (code.hasRest) slots[code.parameterCount] = stack.slice(first + code.parameterCount);
  for (let left = count + extra; left > 0; left -= 1) stack.pop();
  machine.thread.allocated += 1;
  const frame: Frame = { code: index, pc: 0, base: stack.length, scope: { up: scope, level: 0, slots } };
  frames.push(frame);
  if (machine.watched?.code === index) machine.watched.watch.onCall(slots.slice(0, code.parameterCount));
  machine.frame = frame;
  machine.instructions = code.instructions;
}

/** Calls a function value from a native, without pausing. `caller` names the native in error messages. */
export function invokeCallback(machine: Machine, callee: FunctionValue, args: readonly Value[], caller: string): Value {
  const { thread } = machine;
  if (callee.code < 0) return machine.callNative(machine, callee, args);
  if (codeAt(machine.program, callee.code).isAsync) fail(errorMessages.asyncCallback(caller));
  const { floor } = machine;
  for (const arg of args) thread.stack.push(arg);
  beginCall(machine, callee.code, callee.scope, args.length, 0);
  machine.floor = thread.frames.length - 1;
  machine.nesting += 1;
  try {
    machine.run(machine);
  } finally {
    machine.floor = floor;
    machine.nesting -= 1;
  }
  machine.running = true;
  enterTopFrame(machine);
  return machine.result;
}
