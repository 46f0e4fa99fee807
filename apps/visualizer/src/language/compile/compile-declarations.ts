import type { Builder } from "./builder.ts";
import { storeLocal } from "./names.ts";
import { bindPattern } from "./patterns.ts";
import { isMissing, type Node, withoutTypes, type Of } from "./syntax.ts";

/** Compiles `const` and `let`. The statement boundary has already been emitted. */
export function compileDeclaration(builder: Builder, node: Of<"VariableDeclaration">): void {
  if (node.kind === "var") builder.reportUnsupported(node, "`var` is", "use `const` or `let`");
  else if (node.kind !== "const" && node.kind !== "let") builder.reportUnsupported(node, "`using` is", "use `const`");
  for (const { id, init } of node.declarations) {
    const value = isMissing(init) ? undefined : withoutTypes(init);
    const isFunction = value?.type === "ArrowFunctionExpression" || value?.type === "FunctionExpression";
    if (isFunction && id.type === "Identifier") {
      compileNamedFunction(builder, value, id.name, node.kind === "const", false);
      continue;
    }
    if (value === undefined) builder.emitLiteral(id, undefined);
    else builder.unit.compilers.expression(builder, value);
    bindPattern(builder, id, node.kind === "const" ? "const" : "let");
  }
}

/** Declares the variable before creating the function, so that the function can refer to itself. */
export function compileNamedFunction(
  builder: Builder,
  node: Node,
  name: string,
  constant: boolean,
  declared = true,
): void {
  const local = builder.declare(name, constant, declared);
  builder.unit.compilers.closure(builder, node, name);
  storeLocal(builder, node, local);
}
