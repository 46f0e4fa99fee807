import type { Builder, Exit } from "./builder.ts";
import { compileReturned } from "./compile-calls.ts";
import { compileDeclaration, compileNamedFunction } from "./compile-declarations.ts";
import { compileForSideEffects } from "./compile-expressions.ts";
import { compileFor, compileForOf, compileSwitch, compileWhile } from "./compile-loops.ts";
import { compileTry, compileFinalizersForJump, compileFinalizersForReturn } from "./compile-try.ts";
import { unsupportedSyntaxMessage } from "./unsupported.ts";
import { isMissing, isTypeOnly, type Node, declaredNamesOf, type Of } from "./syntax.ts";

/** The names that statements declare directly. They are in scope, but unusable, before their declaration. */
function declaredNames(statements: readonly Node[]): readonly string[] {
  return statements.flatMap((statement) => {
    if (statement.type === "FunctionDeclaration") return declaredNamesOf(statement.id).map(([name]) => name);
    if (statement.type !== "VariableDeclaration" || isTypeOnly(statement)) return [];
    return statement.declarations.flatMap(({ id }) => declaredNamesOf(id).map(([name]) => name));
  });
}

/** Compiles the statements of a function's body, or of any block that has been entered. */
export function compileStatements(builder: Builder, statements: readonly Node[]): void {
  for (const name of declaredNames(statements)) builder.block.undeclared.add(name);
  for (const statement of statements) compileStatement(builder, statement);
}

/** Compiles one statement, beginning with its boundary. */
function compileStatement(builder: Builder, node: Node): void {
  if (isTypeOnly(node)) return;
  switch (node.type) {
    case "EmptyStatement":
      return;
    case "BlockStatement":
      return builder.inBlock(node, [], () => compileStatements(builder, node.body));
    case "ExpressionStatement":
      builder.beginStatement(node);
      return compileForSideEffects(builder, node.expression);
    case "VariableDeclaration":
      builder.beginStatement(node);
      return compileDeclaration(builder, node);
    case "FunctionDeclaration":
      builder.beginStatement(node);
      return compileNamedFunction(builder, node, node.id?.name ?? "", true);
    case "IfStatement":
      return compileIf(builder, node);
    case "WhileStatement":
    case "DoWhileStatement":
      return compileWhile(builder, node, compileStatement);
    case "ForStatement":
      return compileFor(builder, node, compileStatement);
    case "ForOfStatement":
      return compileForOf(builder, node, compileStatement);
    case "SwitchStatement":
      return compileSwitch(builder, node, compileStatements);
    case "TryStatement":
      return compileTry(builder, node, compileStatement);
    case "ThrowStatement":
      builder.beginStatement(node);
      builder.unit.compilers.expression(builder, node.argument);
      return void builder.emit(node, "throw");
    case "ReturnStatement":
      return compileReturn(builder, node);
    case "BreakStatement":
    case "ContinueStatement":
      return compileJump(builder, node);
    case "ForInStatement":
      return builder.reportUnsupported(node, "`for … in` is", "write `for (const key of Object.keys(object))`");
    default:
      builder.reportProblem(node, unsupportedSyntaxMessage(node));
  }
}

function compileIf(builder: Builder, node: Of<"IfStatement">): void {
  builder.beginStatement(node);
  builder.unit.compilers.expression(builder, node.test);
  const otherwise = builder.emit(node, "jumpIfFalse");
  compileStatement(builder, node.consequent);
  if (isMissing(node.alternate)) return builder.patchJumps([otherwise]);
  const end = builder.emit(node, "jump");
  builder.patchJumps([otherwise]);
  compileStatement(builder, node.alternate);
  builder.patchJumps([end]);
}

function compileReturn(builder: Builder, node: Of<"ReturnStatement">): void {
  builder.beginStatement(node);
  if (isMissing(node.argument)) builder.emitLiteral(node, undefined);
  else compileReturned(builder, node.argument);
  compileFinalizersForReturn(builder, node, compileStatement);
  builder.emit(node, "return");
}

function compileJump(builder: Builder, node: Of<"BreakStatement" | "ContinueStatement">): void {
  if (!isMissing(node.label)) return builder.reportUnsupported(node, "Labels are", "use a function with `return`");
  builder.beginStatement(node);
  const isJumpTarget = (exit: Exit): boolean =>
    exit.kind === "loop" || (exit.kind === "switch" && node.type === "BreakStatement");
  const exit = builder.exits.findLast(isJumpTarget);
  if (exit === undefined || exit.kind === "guard") return;
  compileFinalizersForJump(builder, node, exit, compileStatement);
  const jump = builder.emit(node, "jump");
  (node.type === "BreakStatement" ? exit.breaks : exit.continues).push(jump);
}
