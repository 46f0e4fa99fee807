import type { FunctionValue, Program, Thread, Value } from "./types.ts";
import { isFunctionValue } from "./values.ts";

/** Whether the program has a top-level function with this name. */
export function hasFunction(program: Program, name: string): boolean {
  return program.functionNames.includes(name);
}

/** Returns the frozen value of a top-level constant, or undefined if there is none with this name. */
export function getConstant(program: Program, name: string): Value | undefined {
  const index = program.topNames.indexOf(name);
  return index < 0 ? undefined : program.topValues[index];
}

/** The top-level function, or constant that is a function, of this name. */
export function getFunction(program: Program, name: string): FunctionValue | undefined {
  const value = getConstant(program, name);
  return isFunctionValue(value) ? value : undefined;
}

/** The thread's value of a host global: the live object itself, not a copy. */
export function globalOf(program: Program, thread: Thread, name: string): Value | undefined {
  const index = program.hostNames.globals.indexOf(name);
  return index < 0 ? undefined : thread.globals[index];
}
