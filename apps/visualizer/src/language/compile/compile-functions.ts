import { Builder } from "./builder.ts";
import { compileReturned } from "./compile-calls.ts";
import { bindPattern } from "./patterns.ts";
import { type Node, withoutTypes } from "./syntax.ts";
import { errorMessages } from "../error-messages.ts";

/** A function in the syntax tree. */
export type FunctionNode = Extract<
  Node,
  { type: "ArrowFunctionExpression" | "FunctionExpression" | "FunctionDeclaration" }
>;

/** Compiles a function in place and leaves its value on the stack. */
export function compileClosure(builder: Builder, node: Node, name: string): void {
  const index = builder.unit.reserveFunction();
  const usesOuter = compileFunction(builder, node as FunctionNode, name, index);
  builder.emit(node, "closure", index, usesOuter ? 1 : 0);
}

/** Compiles a function into its reserved index. Returns whether it captures outer variables. */
export function compileFunction(parent: Builder, node: FunctionNode, name: string, index: number): boolean {
  const builder = new Builder(parent.unit, parent, parent.source, name, node.async);
  if (node.generator) builder.reportUnsupported(node, "Generators are", "return an array");
  compileParameters(builder, node.params);
  if (node.body.type === "BlockStatement") {
    builder.unit.compilers.statements(builder, node.body.body);
    builder.emitLiteral(node, undefined);
    builder.emit(node, "return");
  } else {
    builder.beginStatement(node.body);
    compileReturned(builder, node.body);
    builder.emit(node.body, "return");
  }
  parent.unit.functions[index] = builder.finish();
  return builder.usesOuter;
}

/** Calls put the arguments in the first slots. Defaults and destructuring patterns are applied from there. */
function compileParameters(builder: Builder, parameters: readonly Node[]): void {
  const first = builder.allocateSlots(parameters.length);
  const rest = parameters.at(-1)?.type === "RestElement";
  builder.parameterCount = parameters.length - (rest ? 1 : 0);
  builder.hasRest = rest;
  parameters.forEach((parameter, index) => {
    const slot = first + index;
    const target = parameter.type === "RestElement" ? parameter.argument : parameter;
    const plain = withoutTypes(target);
    if (plain.type === "Identifier") {
      if (plain.name === "this") builder.reportProblem(plain, errorMessages.reservedName("this"));
      builder.declare(plain.name, false, false, slot);
      return;
    }
    builder.emit(target, "load", slot);
    bindPattern(builder, target, "let");
    builder.emit(target, "clear", slot, slot + 1);
  });
}
