import { LimitReached, Thrown } from "./errors.ts";
import { limits } from "./limits.ts";
import { beginCall, enterTopFrame, type Machine } from "./machine.ts";
import { opcodes } from "./operations/operations.ts";
import { exactPositionOf } from "./inspect.ts";
import { getFunction } from "./program.ts";
import { callNative, unwindToHandler, run } from "./run.ts";
import type {
  CallResult,
  Frame,
  FunctionValue,
  Program,
  SourceLine,
  StepResult,
  Thread,
  Value,
  Watch,
} from "./types.ts";
import { describeValue, ValueError } from "./values.ts";
import { errorMessages } from "./error-messages.ts";

const paused: StepResult = Object.freeze({ kind: "paused" });

const placeholderFrame: Frame = { code: -1, pc: 0, base: 0, scope: { up: null, level: 0, slots: [] } };
const noInstructions = new Int32Array();

type Globals = Readonly<Record<string, Value>>;

/**
 * Starts a call of a top-level function, paused before its first statement. Arguments and globals are not copied, so
 * the thread mutates them. Throws if the program has no such function.
 */
export function start(program: Program, functionName: string, args: readonly Value[], globals: Globals): Thread {
  const callee = getFunction(program, functionName);
  if (callee === undefined) throw new Error(errorMessages.atStart(functionName));
  const thread = newThread(program, globals);
  const machine = newMachine(program, thread, 0, undefined);
  callEntryFunction(machine, callee, args);
  return thread;
}

/** Runs to the next statement boundary, host call or end. Does nothing if the thread is waiting or finished. */
export function step(program: Program, thread: Thread, watch?: Watch): StepResult {
  return advance(program, thread, 1, watch);
}

/** Runs at most `steps` statements, until the thread waits or finishes. Returns `paused` if the steps run out. */
export function advance(program: Program, thread: Thread, steps: number, watch?: Watch): StepResult {
  if (thread.state.kind !== "paused") return thread.state;
  const machine = newMachine(program, thread, steps, undefined);
  machine.watched = watch && resolveWatch(program, watch);
  enterTopFrame(machine);
  // Finishing a statement that was suspended in a host call counts as one step.
  if (machine.instructions[machine.frame.pc] !== opcodes.statement) machine.steps -= 1;
  return runAndRecordOutcome(machine, () => run(machine));
}

/** Passes the result of the host call to a waiting thread. The next step finishes the suspended statement. */
export function resume(_program: Program, thread: Thread, value: Value): void {
  if (thread.state.kind !== "waiting")
    throw new Error(`resume: the thread must be waiting, but is ${thread.state.kind}`);
  thread.stack.push(value);
  thread.state = paused;
}

/** Makes the pending host call throw a catchable `Error(message)` in the program. */
export function reject(program: Program, thread: Thread, message: string, watch?: Watch): StepResult {
  if (thread.state.kind !== "waiting")
    throw new Error(`reject: the thread must be waiting, but is ${thread.state.kind}`);
  const machine = newMachine(program, thread, 0, undefined);
  machine.watched = watch && resolveWatch(program, watch);
  enterTopFrame(machine);
  thread.state = paused;
  return runAndRecordOutcome(machine, () => {
    unwindToHandler(machine, new Thrown({ name: "Error", message }));
    run(machine);
  });
}

/**
 * Calls a program function without pausing. `lines` lists the executed lines. Arguments are not copied, and host calls
 * fail.
 */
export function callFunction(
  program: Program,
  callee: FunctionValue | string,
  args: readonly Value[],
  globals: Globals = {},
): CallResult {
  const name = typeof callee === "string" ? callee : callee.name;
  const found = typeof callee === "string" ? getFunction(program, callee) : callee;
  if (found === undefined) throw new Error(errorMessages.atStart(name));
  const lines: SourceLine[] = [];
  const thread = newThread(program, globals);
  const machine = newMachine(program, thread, 0, lines);
  machine.nesting = 1;
  const result = callEntryFunction(machine, found, args);
  if (result.kind === "returned" || result.kind === "failed") return { ...result, lines };
  throw new Error("a synchronous call ended before its function returned");
}

function newThread({ hostNames }: Program, globals: Globals): Thread {
  const values = hostNames.globals.map((name) => globals[name]);
  return { frames: [], stack: [], globals: values, state: paused, allocated: 0 };
}

function resolveWatch(program: Program, watch: Watch): Machine["watched"] {
  const code = getFunction(program, watch.functionName)?.code;
  return code === undefined ? undefined : { code, watch };
}

function newMachine(program: Program, thread: Thread, steps: number, trace: SourceLine[] | undefined): Machine {
  return {
    program,
    thread,
    run,
    callNative,
    frame: placeholderFrame,
    instructions: noInstructions,
    running: true,
    steps,
    budget: limits.instructionsPerStep,
    nesting: 0,
    floor: 0,
    result: undefined,
    trace,
    watched: undefined,
  };
}

function callEntryFunction(machine: Machine, callee: FunctionValue, args: readonly Value[]): StepResult {
  return runAndRecordOutcome(machine, () => {
    if (callee.code < 0) {
      machine.result = callNative(machine, callee, args);
      return;
    }
    for (const arg of args) machine.thread.stack.push(arg);
    beginCall(machine, callee.code, callee.scope, args.length, 0);
    run(machine);
  });
}

/** Runs `work` and records its outcome in the thread state. No exception escapes. */
function runAndRecordOutcome(machine: Machine, work: () => void): StepResult {
  const { thread, program } = machine;
  try {
    work();
    if (thread.frames.length === 0) thread.state = { kind: "returned", value: machine.result };
  } catch (error) {
    thread.state = { kind: "failed", message: messageOf(error), position: exactPositionOf(program, thread) };
  }
  return thread.state;
}

function messageOf(error: unknown): string {
  if (error instanceof LimitReached || error instanceof ValueError) return error.message;
  if (!(error instanceof Thrown)) return errorMessages.internal(String(error));
  const { value } = error;
  if (typeof value === "object" && value !== null && "message" in value && typeof value.message === "string") {
    return value.message;
  }
  return errorMessages.uncaught(describeValue(value));
}
