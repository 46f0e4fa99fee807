import type { Builder } from "./builder.ts";
import { checkFieldName, storeLocal, storeName } from "./names.ts";
import { type Node, withoutTypes, type Of } from "./syntax.ts";

/** Whether a pattern declares new variables, assigns existing ones, or defines top-level names. */
export type Binding = "const" | "let" | "assign" | "top";

/** Destructures the top of the stack into the names of a pattern. */
export function bindPattern(builder: Builder, pattern: Node, binding: Binding): void {
  const target = withoutTypes(pattern);
  switch (target.type) {
    case "Identifier":
      return bindName(builder, target, target.name, binding);
    case "MemberExpression":
      return bindMember(builder, target);
    case "AssignmentPattern": {
      const given = builder.emit(target, "unlessUndefined");
      builder.unit.compilers.expression(builder, target.right);
      builder.patchJumps([given]);
      return bindPattern(builder, target.left, binding);
    }
    case "ObjectPattern":
      return bindObject(builder, target, binding);
    case "ArrayPattern":
      return bindArray(builder, target, binding);
    default:
      builder.reportUnsupported(
        target,
        "This assignment target is",
        "use a variable, a field or a destructuring pattern",
      );
      builder.emit(target, "pop");
  }
}

/** The key of a field in an object, a pattern or a member access: a name, or undefined for a computed one. */
export function staticKeyOf(builder: Builder, key: Node, computed: boolean): string | undefined {
  let name: string | undefined;
  if (!computed && key.type === "Identifier") ({ name } = key);
  else if (key.type === "Literal" && typeof key.value === "string") name = key.value;
  else if (key.type === "Literal" && typeof key.value === "number" && !computed) name = String(key.value);
  if (name !== undefined) checkFieldName(builder, key, name);
  return name;
}

/** Leaves the object and the key of a member access on the stack. */
export function loadOwnerAndKey(builder: Builder, target: Of<"MemberExpression">): void {
  builder.unit.compilers.expression(builder, target.object);
  const name = staticKeyOf(builder, target.property, target.computed);
  if (name === undefined) builder.unit.compilers.expression(builder, target.property);
  else builder.emitLiteral(target.property, name);
}

function bindName(builder: Builder, node: Node, name: string, binding: Binding): void {
  if (binding === "assign") storeName(builder, node, name);
  else if (binding === "top") builder.emit(node, "storeTop", builder.unit.top.get(name)?.index ?? 0);
  else storeLocal(builder, node, builder.declare(name, binding === "const"));
}

function bindMember(builder: Builder, node: Of<"MemberExpression">): void {
  loadOwnerAndKey(builder, node);
  builder.emit(node, "lift", 2);
  builder.emit(node, "setAt");
  builder.emit(node, "pop");
}

function bindObject(builder: Builder, pattern: Of<"ObjectPattern">, binding: Binding): void {
  const names: string[] = [];
  let hasComputed = false;
  for (const part of pattern.properties) {
    builder.emit(part, "dup");
    if (part.type === "RestElement") {
      if (hasComputed)
        builder.reportUnsupported(
          part,
          "A rest element next to a computed key is",
          "copy the object and `delete` the field",
        );
      builder.emit(part, "restFields", builder.unit.literals.push(Object.freeze(names)) - 1);
      bindPattern(builder, part.argument, binding);
      continue;
    }
    const name = staticKeyOf(builder, part.key, part.computed);
    if (name === undefined) {
      hasComputed = true;
      builder.unit.compilers.expression(builder, part.key);
      builder.emit(part, "getAt");
    } else {
      names.push(name);
      builder.emit(part, "get", builder.unit.internLiteral(name));
    }
    bindPattern(builder, part.value, binding);
  }
  builder.emit(pattern, "pop");
}

function bindArray(builder: Builder, pattern: Of<"ArrayPattern">, binding: Binding): void {
  pattern.elements.forEach((element, index) => {
    if (element === null) return;
    builder.emit(element, "dup");
    if (element.type === "RestElement") {
      builder.emit(element, "restElements", index);
      bindPattern(builder, element.argument, binding);
    } else {
      builder.emit(element, "element", index);
      bindPattern(builder, element, binding);
    }
  });
  builder.emit(pattern, "pop");
}
