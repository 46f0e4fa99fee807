import type { Builder } from "./builder.ts";
import { loadName, storeName } from "./names.ts";
import type { OperationName } from "../operations/operations.ts";
import { bindPattern, loadOwnerAndKey } from "./patterns.ts";
import { type Node, withoutTypes } from "./syntax.ts";

type Assignment = Extract<Node, { type: "AssignmentExpression" }>;
type Update = Extract<Node, { type: "UpdateExpression" }>;
type Member = Extract<Node, { type: "MemberExpression" }>;

/** Compiles a simple or compound assignment. Leaves the value on the stack only if `isValueUsed`. */
export function compileAssignment(builder: Builder, node: Assignment, isValueUsed: boolean): void {
  const target = withoutTypes(node.left);
  const { expression } = builder.unit.compilers;
  if (node.operator === "=" && target.type !== "MemberExpression") {
    expression(builder, node.right);
    if (isValueUsed) builder.emit(node, "dup");
    return bindPattern(builder, target, "assign");
  }
  const name = node.operator.slice(0, -1);
  if (target.type === "MemberExpression") return assignMember(builder, node, target, isValueUsed);
  if (target.type !== "Identifier")
    return builder.reportUnsupported(target, "This assignment target is", "use a variable");
  loadName(builder, target, target.name);
  if (isLogical(name)) {
    const decided = builder.emit(node, name);
    expression(builder, node.right);
    builder.patchJumps([decided]);
  } else {
    expression(builder, node.right);
    builder.emit(node, name as OperationName);
  }
  if (isValueUsed) builder.emit(node, "dup");
  storeName(builder, target, target.name);
}

/** Compiles `target++` and `--target`. Leaves the value on the stack only if `isValueUsed`. */
export function compileUpdate(builder: Builder, node: Update, isValueUsed: boolean): void {
  const target = withoutTypes(node.argument);
  const keepsOld = isValueUsed && !node.prefix;
  const emitIncrement = (below: number): void => {
    builder.emit(node, "toNumber");
    if (keepsOld) builder.emit(node, "tuck", below);
    builder.emitLiteral(node, 1);
    builder.emit(node, node.operator === "++" ? "+" : "-");
  };
  if (target.type === "MemberExpression") {
    loadMember(builder, target);
    // The object and the key stay on the stack below the value until it is assigned.
    emitIncrement(2 + 1);
    builder.emit(node, "setAt");
    if (keepsOld || !isValueUsed) builder.emit(node, "pop");
    return;
  }
  if (target.type !== "Identifier")
    return builder.reportUnsupported(target, "This assignment target is", "use a variable");
  loadName(builder, target, target.name);
  emitIncrement(1);
  if (isValueUsed && node.prefix) builder.emit(node, "dup");
  storeName(builder, target, target.name);
}

function assignMember(builder: Builder, node: Assignment, target: Member, isValueUsed: boolean): void {
  const { expression } = builder.unit.compilers;
  const name = node.operator.slice(0, -1) as "" | Exclude<OperationName, "">;
  let skipped: number | undefined;
  if (name === "") {
    loadOwnerAndKey(builder, target);
    expression(builder, node.right);
  } else {
    loadMember(builder, target);
    if (isLogical(name)) skipped = builder.emit(node, name);
    expression(builder, node.right);
    if (skipped === undefined) builder.emit(node, name);
  }
  builder.emit(node, "setAt");
  if (skipped !== undefined) {
    // If the assignment is short-circuited, the object and the key remain on the stack below the field's value.
    const end = builder.emit(node, "jump");
    builder.patchJumps([skipped]);
    for (let below = 2; below > 0; below -= 1) {
      builder.emit(node, "lift", 1);
      builder.emit(node, "pop");
    }
    builder.patchJumps([end]);
  }
  if (!isValueUsed) builder.emit(node, "pop");
}

/** Leaves the object, the key and the field's value on the stack. */
function loadMember(builder: Builder, target: Member): void {
  loadOwnerAndKey(builder, target);
  builder.emit(target, "dup2");
  builder.emit(target, "getAt");
}

function isLogical(operator: string): operator is "&&" | "||" | "??" {
  return operator === "&&" || operator === "||" || operator === "??";
}
