import type { Builder } from "./builder.ts";
import { resolveName, namespaces } from "./names.ts";
import { nativeIndex } from "../library/natives-global.ts";
import { encodeCallOperand } from "../operations/operations-flow.ts";
import { staticKeyOf } from "./patterns.ts";
import { type Node, withoutTypes, type Of } from "./syntax.ts";
import { errorMessages } from "../error-messages.ts";

/** Compiles `owner.name` and `owner[key]`; `ends` collects the jumps of `?.` to the end of the chain. */
export function compileMember(builder: Builder, node: Of<"MemberExpression">, ends: number[]): void {
  const native = resolveNative(builder, node);
  if (native !== undefined) return void builder.emit(node, "native", native);
  compileChainOperand(builder, node.object, ends);
  if (node.optional) ends.push(builder.emit(node, "endIfNothing"));
  const name = staticKeyOf(builder, node.property, node.computed);
  if (name === undefined) {
    builder.unit.compilers.expression(builder, node.property);
    builder.emit(node.property, "getAt");
  } else {
    builder.emit(node.property, "get", builder.unit.internLiteral(name));
  }
}

/** Compiles a call. `awaited` is set if the call follows `await` or is the return value of an async function. */
export function compileCall(builder: Builder, node: Of<"CallExpression">, ends: number[], awaited: boolean): void {
  const callee = withoutTypes(node.callee);
  if (callee.type === "Identifier" && tryCompileNamedCall(builder, node, callee.name, awaited)) return;
  if (callee.type === "MemberExpression") return compileMethodCall(builder, node, callee, ends, awaited);
  compileChainOperand(builder, callee, ends);
  if (node.optional) ends.push(builder.emit(node, "endIfNothing"));
  builder.emit(node, "call", 0, compileArguments(builder, node.arguments, awaited));
}

/** Compiles `await value` for a host call, a user-defined function or a plain value. */
export function compileAwait(builder: Builder, node: Of<"AwaitExpression">): void {
  if (!builder.isAsync) builder.reportProblem(node, errorMessages.awaitOutside);
  compileAwaited(builder, node.argument);
}

/** Compiles an awaited expression, as in `await f()` or `return f()` in an async function. */
function compileAwaited(builder: Builder, annotated: Node): void {
  const value = withoutTypes(annotated);
  const ends: number[] = [];
  const call = value.type === "ChainExpression" ? withoutTypes(value.expression) : value;
  if (call.type === "CallExpression") compileCall(builder, call, ends, true);
  else builder.unit.compilers.expression(builder, value);
  builder.patchJumps(ends);
}

/** Compiles a return value. As in JavaScript, an async function awaits a returned call of a user-defined function. */
export function compileReturned(builder: Builder, annotated: Node): void {
  const value = withoutTypes(annotated);
  const named = value.type === "CallExpression" && value.callee.type === "Identifier" ? value.callee.name : undefined;
  const isHost = named !== undefined && resolveName(builder, named).kind === "host";
  // A host call always requires `await`, to make visible that it takes time.
  if (builder.isAsync && !isHost) compileAwaited(builder, value);
  else builder.unit.compilers.expression(builder, value);
}

/** Compiles `new Error(message)`, the only supported use of `new`. */
export function compileNew(builder: Builder, node: Of<"NewExpression">): void {
  const isError = node.callee.type === "Identifier" && node.callee.name === "Error";
  if (!isError) builder.reportUnsupported(node, "`new` is", "use plain objects and arrays; only `new Error(…)` works");
  builder.emit(node, "callNative", nativeIndex.get("Error"), compileArguments(builder, node.arguments, false));
}

/** Compiles a call whose name resolves at compile time. Returns false if the name is an ordinary variable. */
function tryCompileNamedCall(builder: Builder, node: Of<"CallExpression">, name: string, awaited: boolean): boolean {
  const resolution = resolveName(builder, name);
  switch (resolution.kind) {
    case "host":
      if (!awaited) builder.reportProblem(node, errorMessages.notAwaited(name));
      builder.emit(node, "callHost", resolution.index, compileArguments(builder, node.arguments, true));
      return true;
    case "native":
      builder.emit(node, "callNative", resolution.index, compileArguments(builder, node.arguments, awaited));
      return true;
    case "top":
      if (resolution.top.code === undefined) return false;
      if (resolution.top.isAsync && !awaited) builder.reportProblem(node, errorMessages.notAwaited(name));
      builder.emit(node, "callTop", resolution.top.code, compileArguments(builder, node.arguments, awaited));
      return true;
    default:
      return false;
  }
}

function compileMethodCall(
  builder: Builder,
  node: Of<"CallExpression">,
  callee: Of<"MemberExpression">,
  ends: number[],
  awaited: boolean,
): void {
  const native = resolveNative(builder, callee);
  if (native !== undefined) {
    builder.emit(node, "callNative", native, compileArguments(builder, node.arguments, awaited));
    return;
  }
  if (node.optional) {
    compileMember(builder, callee, ends);
    ends.push(builder.emit(node, "endIfNothing"));
    builder.emit(node, "call", 0, compileArguments(builder, node.arguments, awaited));
    return;
  }
  compileChainOperand(builder, callee.object, ends);
  if (callee.optional) ends.push(builder.emit(callee, "endIfNothing"));
  const name = staticKeyOf(builder, callee.property, callee.computed);
  if (name === undefined) {
    builder.unit.compilers.expression(builder, callee.property);
    builder.emit(callee.property, "callAt", 0, compileArguments(builder, node.arguments, awaited));
  } else {
    const shape = compileArguments(builder, node.arguments, awaited);
    builder.emit(callee.property, "callMethod", builder.unit.internLiteral(name), shape);
  }
}

/** Compiles the operand to the left of a dot or bracket: part of the same chain, or any other expression. */
function compileChainOperand(builder: Builder, annotated: Node, ends: number[]): void {
  const node = withoutTypes(annotated);
  if (node.type === "MemberExpression") compileMember(builder, node, ends);
  else if (node.type === "CallExpression") compileCall(builder, node, ends, false);
  else builder.unit.compilers.expression(builder, node);
}

/** Resolves a name such as `Math.max` to its built-in function. Reports an error if there is none. */
function resolveNative(builder: Builder, node: Of<"MemberExpression">): number | undefined {
  const owner = withoutTypes(node.object);
  if (owner.type !== "Identifier" || node.computed || node.property.type !== "Identifier") return undefined;
  if (!namespaces.has(owner.name) || !["unknown", "native"].includes(resolveName(builder, owner.name).kind))
    return undefined;
  const name = `${owner.name}.${node.property.name}`;
  const index = nativeIndex.get(name);
  if (index === undefined) builder.reportProblem(node, errorMessages.noMethod(name));
  return index ?? 0;
}

/**
 * Compiles arguments onto the stack, as a list if any is spread. Returns the operand that encodes their count and
 * `awaited`.
 */
function compileArguments(builder: Builder, args: Of<"CallExpression">["arguments"], awaited: boolean): number {
  const { expression } = builder.unit.compilers;
  if (!args.some((arg) => arg.type === "SpreadElement")) {
    for (const arg of args) expression(builder, arg);
    return encodeCallOperand(args.length, awaited);
  }
  const [first] = args;
  if (first !== undefined) builder.emit(first, "array");
  for (const arg of args) compileElement(builder, arg);
  return encodeCallOperand(-1, awaited);
}

/** Appends an element, which may be spread, to the list on top of the stack. */
export function compileElement(builder: Builder, node: Node): void {
  builder.unit.compilers.expression(builder, node.type === "SpreadElement" ? node.argument : node);
  builder.emit(node, node.type === "SpreadElement" ? "spreadArray" : "append");
}
