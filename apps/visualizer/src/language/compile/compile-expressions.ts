import type { BinaryOperator, LogicalOperator } from "acorn";
import type { Builder } from "./builder.ts";
import { compileAssignment, compileUpdate } from "./compile-assignments.ts";
import { compileAwait, compileCall, compileElement, compileMember, compileNew } from "./compile-calls.ts";
import { loadName } from "./names.ts";
import { staticKeyOf, loadOwnerAndKey } from "./patterns.ts";
import { isMissing, type Node, withoutTypes, type Of } from "./syntax.ts";
import { unsupportedSyntaxMessage } from "./unsupported.ts";
import { errorMessages } from "../error-messages.ts";

/** Compiles an expression, which leaves its value on the stack. */
export function compileExpression(builder: Builder, annotated: Node): void {
  const node = withoutTypes(annotated);
  switch (node.type) {
    case "Literal":
      return compileLiteral(builder, node);
    case "Identifier":
      return compileIdentifier(builder, node);
    case "TemplateLiteral":
      return compileTemplate(builder, node);
    case "ArrayExpression":
      return compileArray(builder, node);
    case "ObjectExpression":
      return compileObject(builder, node);
    case "UnaryExpression":
      return compileUnary(builder, node);
    case "BinaryExpression":
      return compileBinary(builder, node);
    case "LogicalExpression":
      return compileLogical(builder, node);
    case "ConditionalExpression":
      return compileConditional(builder, node);
    case "AssignmentExpression":
      return compileAssignment(builder, node, true);
    case "UpdateExpression":
      return compileUpdate(builder, node, true);
    case "MemberExpression":
      return compileMember(builder, node, []);
    case "ChainExpression":
      return compileChain(builder, node);
    case "CallExpression":
      return compileCall(builder, node, [], false);
    case "AwaitExpression":
      return compileAwait(builder, node);
    case "NewExpression":
      return compileNew(builder, node);
    case "ArrowFunctionExpression":
      return builder.unit.compilers.closure(builder, node, "");
    case "FunctionExpression":
      return builder.unit.compilers.closure(builder, node, node.id?.name ?? "");
    default:
      builder.reportProblem(node, unsupportedSyntaxMessage(node));
      builder.emitLiteral(node, undefined);
  }
}

/** Compiles an expression for its side effects only. */
export function compileForSideEffects(builder: Builder, annotated: Node): void {
  const node = withoutTypes(annotated);
  if (node.type === "AssignmentExpression") return compileAssignment(builder, node, false);
  if (node.type === "UpdateExpression") return compileUpdate(builder, node, false);
  compileExpression(builder, node);
  builder.emit(node, "pop");
}

function compileLiteral(builder: Builder, node: Of<"Literal">): void {
  const { value } = node;
  if (typeof value === "bigint" || value instanceof RegExp || !isMissing(node.regex) || !isMissing(node.bigint)) {
    builder.reportProblem(node, unsupportedSyntaxMessage(node));
    return builder.emitLiteral(node, undefined);
  }
  builder.emitLiteral(node, value);
}

function compileIdentifier(builder: Builder, node: Of<"Identifier">): void {
  if (node.name === "undefined") builder.emitLiteral(node, undefined);
  else if (node.name === "Infinity") builder.emitLiteral(node, Number.POSITIVE_INFINITY);
  else if (node.name === "NaN") builder.emitLiteral(node, Number.NaN);
  else loadName(builder, node, node.name);
}

function compileTemplate(builder: Builder, node: Of<"TemplateLiteral">): void {
  node.quasis.forEach((part, index) => {
    builder.emitLiteral(part, part.value.cooked ?? part.value.raw);
    const expression = node.expressions[index];
    if (expression !== undefined) compileExpression(builder, expression);
  });
  builder.emit(node, "template", node.quasis.length + node.expressions.length);
}

function compileArray(builder: Builder, node: Of<"ArrayExpression">): void {
  builder.emit(node, "array");
  for (const element of node.elements) {
    if (element === null) builder.reportUnsupported(node, "Arrays with holes are", "write `undefined`");
    else compileElement(builder, element);
  }
}

function compileObject(builder: Builder, node: Of<"ObjectExpression">): void {
  builder.emit(node, "object");
  for (const part of node.properties) {
    if (part.type === "SpreadElement") {
      compileExpression(builder, part.argument);
      builder.emit(part, "spreadObject");
      continue;
    }
    if (part.kind !== "init") builder.reportUnsupported(part, "`get` and `set` are", "use a function");
    const name = staticKeyOf(builder, part.key, part.computed);
    if (name === undefined) compileExpression(builder, part.key);
    const value = withoutTypes(part.value);
    const isFunction = value.type === "ArrowFunctionExpression" || value.type === "FunctionExpression";
    if (isFunction) builder.unit.compilers.closure(builder, value, name ?? "");
    else compileExpression(builder, value);
    if (name === undefined) builder.emit(part, "setKey");
    else builder.emit(part, "setField", builder.unit.internLiteral(name));
  }
}

const unaryOperations = { "!": "not", "-": "negate", "+": "toNumber", "~": "invert", typeof: "typeof" } as const;

function compileUnary(builder: Builder, node: Of<"UnaryExpression">): void {
  if (node.operator === "delete") return compileDelete(builder, node);
  if (node.operator === "void") {
    builder.reportUnsupported(node, "`void` is", "remove it");
    return builder.emitLiteral(node, undefined);
  }
  const value = withoutTypes(node.argument);
  // Fold a negative literal into one value, so that it needs no runtime negation.
  if (node.operator === "-" && value.type === "Literal" && typeof value.value === "number") {
    return builder.emitLiteral(node, -value.value);
  }
  compileExpression(builder, value);
  builder.emit(node, unaryOperations[node.operator]);
}

function compileDelete(builder: Builder, node: Of<"UnaryExpression">): void {
  const target = withoutTypes(node.argument);
  if (target.type !== "MemberExpression" || target.object.type === "Super") {
    builder.reportUnsupported(node, "`delete` of anything but a field is", "write `delete object[key]`");
    return builder.emitLiteral(node, undefined);
  }
  loadOwnerAndKey(builder, target);
  builder.emit(node, "deleteAt");
}

function compileBinary(builder: Builder, node: Of<"BinaryExpression">): void {
  if (node.operator === "==" || node.operator === "!=") return compileNullCheck(builder, node);
  if (node.operator === "instanceof") {
    builder.reportUnsupported(node, "`instanceof` is", "check a field such as `kind`");
    return builder.emitLiteral(node, undefined);
  }
  compileExpression(builder, node.left);
  compileExpression(builder, node.right);
  builder.emit(node, node.operator satisfies Exclude<BinaryOperator, "==" | "!=" | "instanceof">);
}

function compileNullCheck(builder: Builder, node: Of<"BinaryExpression">): void {
  const isNull = (side: Node): boolean => side.type === "Literal" && side.value === null && side.raw === "null";
  if (!isNull(node.right) && !isNull(node.left)) builder.reportProblem(node, errorMessages.loose);
  compileExpression(builder, isNull(node.right) ? node.left : node.right);
  builder.emit(node, "isNothing");
  if (node.operator === "!=") builder.emit(node, "not");
}

function compileLogical(builder: Builder, node: Of<"LogicalExpression">): void {
  compileExpression(builder, node.left);
  const decided = builder.emit(node, node.operator satisfies LogicalOperator);
  compileExpression(builder, node.right);
  builder.patchJumps([decided]);
}

function compileConditional(builder: Builder, node: Of<"ConditionalExpression">): void {
  compileExpression(builder, node.test);
  const otherwise = builder.emit(node, "jumpIfFalse");
  compileExpression(builder, node.consequent);
  const end = builder.emit(node, "jump");
  builder.patchJumps([otherwise]);
  compileExpression(builder, node.alternate);
  builder.patchJumps([end]);
}

function compileChain(builder: Builder, node: Of<"ChainExpression">): void {
  const ends: number[] = [];
  const chain = withoutTypes(node.expression);
  if (chain.type === "MemberExpression") compileMember(builder, chain, ends);
  else if (chain.type === "CallExpression") compileCall(builder, chain, ends, false);
  builder.patchJumps(ends);
}
