import { LimitReached } from "../errors.ts";
import { unset } from "../operations/operations-data.ts";
import { callFunction } from "../threads.ts";
import type { Compilation, FunctionCode, HostNames, Problem, Program, SourceText, Value } from "../types.ts";
import { freezeDeep, isFunctionValue } from "../values.ts";
import { errorMessages } from "../error-messages.ts";
import { Builder, Unit } from "./builder.ts";
import { compileExpression } from "./compile-expressions.ts";
import { compileClosure, compileFunction } from "./compile-functions.ts";
import { compileStatements } from "./compile-statements.ts";
import { bindPattern } from "./patterns.ts";
import { unsupportedSyntaxMessage } from "./unsupported.ts";
import { type Node, type SyntaxTree, isMissing, isTypeOnly, declaredNamesOf, parse, withoutTypes } from "./syntax.ts";

/**
 * Compiles source texts into one program with a shared top-level scope, and evaluates its constants. Never throws: it
 * returns all errors of the first phase that fails (parsing; name resolution and unsupported syntax; constant
 * evaluation).
 */
export function compile(sources: readonly SourceText[], hostNames: HostNames): Compilation {
  const problems: Problem[] = [];
  const trees: (readonly [string, SyntaxTree])[] = [];
  for (const source of sources) {
    const tree = parse(source);
    if ("message" in tree) problems.push(tree);
    else trees.push([source.name, tree]);
  }
  if (problems.length > 0) return { kind: "problems", problems };
  const unit = new Unit(hostNames, {
    expression: compileExpression,
    closure: compileClosure,
    statements: compileStatements,
  });
  for (const [source, tree] of trees) collectTopLevelNames(unit, source, tree);
  const starts = trees.map(([source, tree]) => tryCompileTopLevel(unit, source, tree));
  if (unit.problems.length > 0) return { kind: "problems", problems: unit.problems };
  return computeConstants(buildProgram(unit), starts);
}

/** Collects the top-level names before compilation, so that they can refer to each other in any order. */
function collectTopLevelNames(unit: Unit, source: string, tree: SyntaxTree): void {
  const declareName = (name: string, node: Node, code: number | undefined, isAsync: boolean): void => {
    const known = unit.top.get(name);
    const isHost = unit.hostNames.globals.includes(name) || unit.hostNames.awaitable.includes(name);
    if (known !== undefined)
      unit.reportProblem(source, node, errorMessages.duplicate(name, `${known.source}, line ${known.line}`));
    else if (isHost) unit.reportProblem(source, node, errorMessages.duplicate(name, "the runtime"));
    else unit.top.set(name, { index: unit.top.size, source, line: node.loc?.start.line ?? 1, code, isAsync });
  };
  for (const statement of topLevelStatements(tree)) {
    if (statement.type === "FunctionDeclaration") {
      for (const [name, node] of declaredNamesOf(statement.id))
        declareName(name, node, unit.reserveFunction(), statement.async);
    } else if (statement.type === "VariableDeclaration") {
      for (const { id } of statement.declarations) {
        for (const [name, node] of declaredNamesOf(id)) declareName(name, node, undefined, false);
      }
    }
  }
}

/** Like `compileTopLevel`, but reports source that is too large or too deeply nested as a compile error. */
function tryCompileTopLevel(unit: Unit, source: string, tree: SyntaxTree): number {
  try {
    return compileTopLevel(unit, source, tree);
  } catch (error) {
    if (!(error instanceof LimitReached) && !(error instanceof RangeError)) throw error;
    unit.reportProblem(source, tree, errorMessages.textTooLarge);
    return 0;
  }
}

/** Compiles a text's functions, and an initializer function for its constants. Returns the initializer's index. */
function compileTopLevel(unit: Unit, source: string, tree: SyntaxTree): number {
  const builder = new Builder(unit, null, source, "", false);
  for (const statement of topLevelStatements(tree)) {
    if (statement.type === "FunctionDeclaration") {
      const name = statement.id?.name ?? "";
      const top = unit.top.get(name);
      if (top?.code !== undefined) compileFunction(builder, statement, name, top.code);
    } else if (statement.type === "VariableDeclaration") {
      compileConstants(builder, statement);
    } else if (statement.type !== "EmptyStatement") {
      const isPlain = statement.type.endsWith("Statement");
      const message = isPlain ? errorMessages.topOnlyConstants : unsupportedSyntaxMessage(statement);
      unit.reportProblem(source, statement, message);
    }
  }
  const last = tree.body.at(-1) ?? tree;
  builder.emitLiteral(last, undefined);
  builder.emit(last, "return");
  return unit.functions.push(builder.finish()) - 1;
}

function compileConstants(builder: Builder, node: Extract<Node, { type: "VariableDeclaration" }>): void {
  if (node.kind !== "const") builder.reportProblem(node, errorMessages.topLet);
  builder.beginStatement(node);
  for (const { id, init } of node.declarations) {
    const value = isMissing(init) ? undefined : withoutTypes(init);
    const isFunction = value?.type === "ArrowFunctionExpression" || value?.type === "FunctionExpression";
    if (value === undefined) builder.emitLiteral(id, undefined);
    else if (isFunction) builder.unit.compilers.closure(builder, value, id.type === "Identifier" ? id.name : "");
    else builder.unit.compilers.expression(builder, value);
    bindPattern(builder, id, "top");
  }
}

/** The top-level statements that are compiled or rejected, with `export` removed. */
function topLevelStatements(tree: SyntaxTree): readonly Node[] {
  return tree.body.flatMap((statement): Node[] => {
    if (isTypeOnly(statement)) return [];
    if (statement.type !== "ExportNamedDeclaration") return [statement];
    if (isMissing(statement.declaration)) return isMissing(statement.source) ? [] : [statement];
    return isTypeOnly(statement.declaration) ? [] : [statement.declaration];
  });
}

function buildProgram(unit: Unit): Program {
  const topNames = [...unit.top.keys()];
  const topValues = [...unit.top].map(([name, { code }]): Value => {
    return code === undefined ? unset : Object.freeze({ prototype: "function", name, code, scope: null });
  });
  const functions = unit.functions as FunctionCode[];
  return { functions, literals: unit.literals, topNames, topValues, hostNames: unit.hostNames, functionNames: [] };
}

function computeConstants(program: Program, starts: readonly number[]): Compilation {
  for (const code of starts) {
    const result = callFunction(program, { prototype: "function", name: "", code, scope: null }, []);
    if (result.kind === "failed") {
      return {
        kind: "problems",
        problems: [{ position: result.position, message: errorMessages.topFailed(result.message) }],
      };
    }
  }
  for (const value of program.topValues) freezeDeep(value);
  const functionNames = program.topNames.filter((_, index) => isFunctionValue(program.topValues[index]));
  return { kind: "program", program: { ...program, functionNames } };
}
