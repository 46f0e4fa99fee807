import { LimitReached } from "../errors.ts";
import { limits } from "../limits.ts";
import { type OperationName, opcodes } from "../operations/operations.ts";
import type { FunctionCode, Handler, HostNames, Problem, Value, VariableRange } from "../types.ts";
import { errorMessages } from "../error-messages.ts";
import { type Node, containsFunction, positionOfNode } from "./syntax.ts";

/** The layout of a runtime scope: the slots currently allocated and the maximum needed. */
export interface SlotScope {
  readonly up: SlotScope | null;
  readonly level: number;
  next: number;
  slotCount: number;
}

/** A variable in scope: its slot, and whether its function may assign it. */
export interface Local {
  readonly name: string;
  readonly scope: SlotScope;
  readonly slot: number;
  readonly constant: boolean;
  /** Used to choose the wording of error messages. */
  readonly isFunction: boolean;
  readonly from: number;
}

/** The names of a block. `undeclared` holds those whose declaration has not been reached yet. */
export interface Block {
  readonly up: Block | null;
  readonly builder: Builder;
  readonly names: Map<string, Local>;
  readonly undeclared: Set<string>;
}

/** A construct that `break`, `continue` or `return` can exit: a loop, a switch, or a `try` with its handlers. */
export type Exit =
  | { readonly kind: "loop" | "switch"; readonly breaks: number[]; readonly continues: number[] }
  | { readonly kind: "guard"; readonly guard: Guard };

/** The instruction ranges that a `try` handler covers, and its `finally` block, if any. */
export interface Guard {
  readonly ranges: { from: number; to: number }[];
  openedAt: number;
  readonly finalizer: Node | undefined;
  readonly block: Block;
  readonly scope: SlotScope;
}

/** Collects the instructions and tables of one function. */
export class Builder {
  readonly unit: Unit;
  readonly parent: Builder | null;
  readonly source: string;
  readonly name: string;
  readonly isAsync: boolean;
  /** The function's own scope, of level 0. */
  readonly root: SlotScope;
  scope: SlotScope;
  block: Block;
  readonly exits: Exit[] = [];
  readonly handlers: Handler[] = [];
  /** Whether the function captures variables of enclosing functions. */
  usesOuter = false;
  parameterCount = 0;
  hasRest = false;
  readonly #instructions: number[] = [];
  readonly #lines: number[] = [];
  readonly #columns: number[] = [];
  readonly #statements: number[] = [];
  readonly #variables: VariableRange[] = [];
  #statement = 0;

  constructor(unit: Unit, parent: Builder | null, source: string, name: string, isAsync: boolean) {
    this.unit = unit;
    this.parent = parent;
    this.source = source;
    this.name = name;
    this.isAsync = isAsync;
    this.root = { up: parent?.scope ?? null, level: 0, next: 0, slotCount: 0 };
    this.scope = this.root;
    this.block = { up: parent?.block ?? null, builder: this, names: new Map(), undeclared: new Set() };
  }

  /** The index of the next instruction. */
  get nextAddress(): number {
    return this.#instructions.length;
  }

  /** Emits an instruction for a syntax node and returns its index. Throws LimitReached if there are too many. */
  emit(node: Node, operation: OperationName, a = 0, b = 0): number {
    const at = this.nextAddress;
    this.unit.instructionBudget -= 1;
    if (this.unit.instructionBudget < 0) throw new LimitReached(errorMessages.textTooLarge);
    const { line, column } = positionOfNode(this.source, node);
    this.#instructions.push(opcodes[operation], a, b);
    this.#lines.push(line);
    this.#columns.push(column);
    this.#statements.push(this.#statement);
    return at;
  }

  /** Begins a statement. The debugger can pause at this boundary. */
  beginStatement(node: Node): void {
    this.#statement = this.nextAddress;
    this.emit(node, "statement");
  }

  /** Patches jumps to point to `target`, by default the next instruction. */
  patchJumps(jumps: readonly number[], target: number = this.nextAddress): void {
    for (const jump of jumps) this.#instructions[jump + 1] = target;
  }

  emitLiteral(node: Node, value: undefined | null | boolean | number | string): void {
    this.emit(node, "literal", this.unit.internLiteral(value));
  }

  reportProblem(node: Node, message: string): void {
    this.unit.reportProblem(this.source, node, message);
  }

  /** Reports a construct that the language does not have, and what to write instead. */
  reportUnsupported(node: Node, what: string, instead: string): void {
    this.reportProblem(node, errorMessages.unsupported(what, instead));
  }

  /** Allocates slots in a scope until the end of the block. */
  allocateSlots(count: number, scope: SlotScope = this.scope): number {
    const slot = scope.next;
    scope.next += count;
    scope.slotCount = Math.max(scope.slotCount, scope.next);
    return slot;
  }

  /** Declares a variable in the block, from the next instruction on. */
  declare(name: string, constant: boolean, isFunction = false, slot = this.allocateSlots(1)): Local {
    const local: Local = { name, scope: this.scope, slot, constant, isFunction, from: this.nextAddress };
    this.block.names.set(name, local);
    this.block.undeclared.delete(name);
    return local;
  }

  /**
   * Compiles a block. At its end, its names go out of scope and its slots are freed and cleared, unless a closure may
   * still use them.
   */
  inBlock(node: Node, undeclared: readonly string[], body: () => void): void {
    const { next } = this.scope;
    this.block = { up: this.block, builder: this, names: new Map(), undeclared: new Set(undeclared) };
    body();
    this.closeVariableRanges();
    this.block = this.block.up as Block;
    this.releaseSlots(node, next);
  }

  /** Compiles code that gets its own runtime scope. The caller ends the scope with `popScopes`. */
  inScope(node: Node, body: () => void): void {
    const push = this.emit(node, "pushScope");
    this.scope = { up: this.scope, level: this.scope.level + 1, next: 0, slotCount: 0 };
    body();
    this.#instructions[push + 1] = this.scope.slotCount;
    this.scope = this.scope.up as SlotScope;
  }

  /** Frees the slots from `slot` upwards, unless a closure in `node` may still use them. */
  releaseSlots(node: Node, slot: number): void {
    if (containsFunction(node)) return;
    this.clearSlotsFrom(node, slot);
    this.scope.next = slot;
  }

  /** Clears the used slots from `slot` upwards, so that equivalent states compare equal. */
  clearSlotsFrom(node: Node, slot: number): void {
    if (this.scope.slotCount > slot) this.emit(node, "clear", slot, this.scope.slotCount);
  }

  /** The tables of the finished function. */
  finish(): FunctionCode {
    this.closeVariableRanges();
    return {
      name: this.name,
      source: this.source,
      isAsync: this.isAsync,
      parameterCount: this.parameterCount,
      hasRest: this.hasRest,
      slotCount: this.root.slotCount,
      instructions: Int32Array.from(this.#instructions),
      lines: Int32Array.from(this.#lines),
      columns: Int32Array.from(this.#columns),
      statements: Int32Array.from(this.#statements),
      handlers: this.handlers,
      variables: this.#variables.toSorted((left, right) => left.from - right.from),
    };
  }

  private closeVariableRanges(): void {
    for (const { name, scope, slot, from } of this.block.names.values()) {
      this.#variables.push({ name, level: scope.level, slot, from, to: this.nextAddress });
    }
  }
}

/** A top-level name: its index among the values and, for a function declaration, its code. */
export interface TopName {
  readonly index: number;
  readonly source: string;
  readonly line: number;
  /** The function index, or undefined for a constant. */
  readonly code: number | undefined;
  readonly isAsync: boolean;
}

/** The mutually recursive parts of the compiler. */
export interface Compilers {
  readonly expression: (builder: Builder, node: Node) => void;
  /** Compiles a function and leaves its value on the stack. */
  readonly closure: (builder: Builder, node: Node, name: string) => void;
  readonly statements: (builder: Builder, nodes: readonly Node[]) => void;
}

/** The compiler state shared by all functions of a program. */
export class Unit {
  readonly hostNames: HostNames;
  readonly compilers: Compilers;
  readonly functions: (FunctionCode | undefined)[] = [];
  readonly literals: Value[] = [];
  readonly top = new Map<string, TopName>();
  readonly problems: Problem[] = [];
  /** The remaining instruction budget. */
  instructionBudget: number = limits.instructions;
  readonly #literalIndex = new Map<Value, number>();

  constructor(hostNames: HostNames, compilers: Compilers) {
    this.hostNames = hostNames;
    this.compilers = compilers;
  }

  reportProblem(source: string, node: Node, message: string): void {
    const position = positionOfNode(source, node);
    const known = this.problems.some(
      (other) =>
        other.message === message &&
        other.position.line === position.line &&
        other.position.column === position.column &&
        other.position.source === source,
    );
    if (!known) this.problems.push({ position, message });
  }

  /** The index of a literal. Equal primitives share an index. */
  internLiteral(value: Value): number {
    // A Map treats -0 as 0.
    if (Object.is(value, -0)) return this.literals.push(value) - 1;
    const known = this.#literalIndex.get(value);
    if (known !== undefined) return known;
    const index = this.literals.push(value) - 1;
    this.#literalIndex.set(value, index);
    return index;
  }

  /** Reserves an index for a function that is compiled later. */
  reserveFunction(): number {
    return this.functions.push(undefined) - 1;
  }
}
