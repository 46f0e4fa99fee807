import { opcodes } from "./operations/operations.ts";
import type { Frame, FrameView, FunctionCode, Position, Program, Scope, Thread, Value } from "./types.ts";

const unknownPosition: Position = { source: "", line: 1, column: 1 };

/** How many calls are in progress. */
export function depthOf(thread: Thread): number {
  return thread.frames.length;
}

/** The position of the next or waiting statement, or of the failure; undefined if the thread has returned. */
export function positionOf(program: Program, thread: Thread): Position | undefined {
  if (thread.state.kind === "failed") return thread.state.position;
  const frame = thread.frames.at(-1);
  return frame === undefined ? undefined : statementPositionOf(program, thread, frame);
}

/**
 * Returns the stack frames for the watch list, innermost first. For a failed thread, they are the frames at the time of
 * the failure.
 */
export function framesOf(program: Program, thread: Thread): readonly FrameView[] {
  return thread.frames
    .map((frame) => ({
      functionName: codeOf(program, frame).name,
      position: statementPositionOf(program, thread, frame),
      variables: variablesOf(codeOf(program, frame), frame, currentInstructionOf(program, thread, frame)),
    }))
    .toReversed();
}

/** The exact position being executed, which may be inside a statement. */
export function exactPositionOf(program: Program, thread: Thread): Position {
  const frame = thread.frames.at(-1);
  return frame === undefined ? unknownPosition : positionAt(codeOf(program, frame), Math.max(0, frame.pc - 3));
}

function codeOf(program: Program, frame: Frame): FunctionCode {
  return program.functions[frame.code] as FunctionCode;
}

function positionAt(code: FunctionCode, pc: number): Position {
  const index = pc / 3;
  return { source: code.source, line: code.lines[index] ?? 1, column: code.columns[index] ?? 1 };
}

/** A frame's current instruction: the next one at a statement boundary, otherwise the one in progress. */
function currentInstructionOf(program: Program, thread: Thread, frame: Frame): number {
  const isTop = frame === thread.frames.at(-1) && thread.state.kind === "paused";
  const atBoundary = isTop && codeOf(program, frame).instructions[frame.pc] === opcodes.statement;
  return atBoundary ? frame.pc : Math.max(0, frame.pc - 3);
}

function statementPositionOf(program: Program, thread: Thread, frame: Frame): Position {
  const code = codeOf(program, frame);
  return positionAt(code, code.statements[currentInstructionOf(program, thread, frame) / 3] ?? 0);
}

function variablesOf(code: FunctionCode, frame: Frame, pc: number): FrameView["variables"] {
  const values = new Map<string, Value>();
  const scopes: Scope[] = [];
  for (let scope = frame.scope; ; scope = scope.up as Scope) {
    scopes[scope.level] = scope;
    if (scope.level === 0) break;
  }
  for (const { name, level, slot, from, to } of code.variables) {
    const scope = scopes[level];
    if (scope !== undefined && from <= pc && pc < to) values.set(name, scope.slots[slot]);
  }
  return [...values];
}
