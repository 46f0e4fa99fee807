/** A value of the language, also used to exchange values with the host: plain data or a program function. */
export type Value =
  undefined | null | boolean | number | string | readonly Value[] | { readonly [name: string]: Value } | FunctionValue;

/**
 * A function as plain data: its code and any captured variables. Programs cannot use the field name `prototype`, so
 * their objects are never mistaken for functions.
 */
export interface FunctionValue {
  readonly prototype: "function";
  readonly name: string;
  /** An index of the program's functions; negative for a built-in function. */
  readonly code: number;
  readonly scope: Scope | null;
}

/** The variables of a running function, or of a loop iteration whose closures may outlive it. */
export interface Scope {
  readonly up: Scope | null;
  /** 0 for a function's own scope, plus 1 for each nested loop iteration scope. */
  readonly level: number;
  readonly slots: Value[];
}

/** One call in progress. `pc` is the instruction that runs next, `base` the size of the stack when the call began. */
export interface Frame {
  readonly code: number;
  pc: number;
  readonly base: number;
  scope: Scope;
}

/** A source position. Lines and columns count from 1. */
export interface Position {
  readonly source: string;
  readonly line: number;
  readonly column: number;
}

/** A compile or runtime error. */
export interface Problem {
  readonly position: Position;
  readonly message: string;
}

/** A named source text. */
export interface SourceText {
  readonly name: string;
  readonly text: string;
}

/**
 * The names that the host adds: `awaitable` calls appear only as `await name(…)` and pause the thread; `globals` are
 * values that every thread is given when it starts.
 */
export interface HostNames {
  readonly awaitable: readonly string[];
  readonly globals: readonly string[];
}

/** An observer of all calls of one top-level function while a thread is stepped. */
export interface Watch {
  readonly functionName: string;
  readonly onCall: (args: readonly Value[]) => void;
  /** Called when the call ends, with its return value, or with undefined if it threw. */
  readonly onEnd: (returned: { readonly value: Value } | undefined) => void;
}

/** The state of a thread after a step: `paused` before a statement, `waiting` for the host, or finished. */
export type StepResult =
  | { readonly kind: "paused" }
  | { readonly kind: "waiting"; readonly host: string; readonly args: readonly Value[] }
  | { readonly kind: "returned"; readonly value: Value }
  | { readonly kind: "failed"; readonly message: string; readonly position: Position };

/**
 * The state of a running program as plain data, which survives `structuredClone`. The program itself is passed
 * separately. Access it only through the functions of this folder.
 */
export interface Thread {
  frames: Frame[];
  stack: Value[];
  globals: Value[];
  state: StepResult;
  /** Elements allocated since the size was last measured. */
  allocated: number;
}

/** A variable's name and the instruction range in which it occupies its slot. */
export interface VariableRange {
  readonly name: string;
  readonly level: number;
  readonly slot: number;
  readonly from: number;
  readonly to: number;
}

/** The jump target when an instruction in `[from, to)` throws. The first matching handler applies. */
export interface Handler {
  readonly from: number;
  readonly to: number;
  readonly target: number;
  readonly level: number;
}

/**
 * The compiled form of one function: instructions that consist of an opcode and two operands, and their lookup tables.
 */
export interface FunctionCode {
  readonly name: string;
  readonly source: string;
  readonly isAsync: boolean;
  readonly parameterCount: number;
  readonly hasRest: boolean;
  readonly slotCount: number;
  readonly instructions: Int32Array;
  /** For every instruction: its line, its column, and the instruction that begins its statement. */
  readonly lines: Int32Array;
  readonly columns: Int32Array;
  readonly statements: Int32Array;
  readonly handlers: readonly Handler[];
  readonly variables: readonly VariableRange[];
}

/** A compiled program. It is immutable, and its constants are frozen. */
export interface Program {
  readonly functions: readonly FunctionCode[];
  readonly literals: readonly Value[];
  /** The top-level names and their values, as parallel arrays. */
  readonly topNames: readonly string[];
  readonly topValues: readonly Value[];
  readonly hostNames: HostNames;
  /** The top-level functions, in source order. */
  readonly functionNames: readonly string[];
}

/** The result of a call that ran without pausing. `lines` lists the executed lines in order of first execution. */
export type CallResult =
  | { readonly kind: "returned"; readonly value: Value; readonly lines: readonly SourceLine[] }
  | {
      readonly kind: "failed";
      readonly message: string;
      readonly position: Position;
      readonly lines: readonly SourceLine[];
    };

/** A line of a text, counted from 1. */
export interface SourceLine {
  readonly source: string;
  readonly line: number;
}

/** A stack frame for the watch list: its position, and its variables in declaration order. */
export interface FrameView {
  readonly functionName: string;
  readonly position: Position;
  readonly variables: readonly (readonly [name: string, value: Value])[];
}

/** The result of `compile`: a program or the compile errors. */
export type Compilation =
  | { readonly kind: "program"; readonly program: Program }
  | { readonly kind: "problems"; readonly problems: readonly Problem[] };
