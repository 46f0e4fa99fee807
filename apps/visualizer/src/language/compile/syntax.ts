import { type AnyNode, Parser, type Program as SyntaxTree } from "acorn";
import { tsPlugin } from "@sveltejs/acorn-typescript";
import type { Position, Problem, SourceText } from "../types.ts";

export type { SyntaxTree };

/** A node of the syntax tree, of JavaScript or of TypeScript. */
export type Node = AnyNode;

/** The syntax tree nodes whose `type` is one of `Type`. */
export type Of<Type extends Node["type"]> = Extract<Node, { type: Type }>;

const TypeScript = Parser.extend(tsPlugin());

/** Parses a source text. Returns the syntax tree or the first syntax error. */
export function parse({ name, text }: SourceText): SyntaxTree | Problem {
  try {
    return TypeScript.parse(text, { ecmaVersion: "latest", sourceType: "module", locations: true });
  } catch (error) {
    return toSyntaxProblem(
      name,
      error as Error & { readonly loc?: { readonly line: number; readonly column: number } },
    );
  }
}

/** Whether an optional child of a node is absent. */
export function isMissing(part: unknown): part is null | undefined {
  return part === null || part === undefined;
}

/** The start position of a node. */
export function positionOfNode(source: string, node: Node): Position {
  const start = node.loc?.start;
  return { source, line: start?.line ?? 1, column: (start?.column ?? 0) + 1 };
}

/** The expression inside type annotations of an expression: `x as T`, `x!`, `x satisfies T`, `<T>x`. */
export function withoutTypes(node: Node): Node {
  let inner = node;
  while (typeWrappers.has(inner.type) || inner.type === "ParenthesizedExpression") {
    inner = (inner as unknown as { readonly expression: Node }).expression;
  }
  return inner;
}

/** Whether a subtree contains a function, in which case its variables may outlive its execution. */
export function containsFunction(part: unknown): boolean {
  if (Array.isArray(part)) return part.some(containsFunction);
  if (typeof part !== "object" || part === null) return false;
  const { type } = part as Partial<Node>;
  if (type === undefined || type.startsWith("TS"))
    return type !== undefined && typeWrappers.has(type) && hasFunctionInChildren(part);
  return functionTypes.has(type) || hasFunctionInChildren(part);
}

/** The names that a pattern declares, with their nodes. */
export function declaredNamesOf(pattern: Node | null): readonly (readonly [name: string, node: Node])[] {
  switch (pattern?.type) {
    case "Identifier":
      return [[pattern.name, pattern]];
    case "ObjectPattern":
      return pattern.properties.flatMap((part) =>
        declaredNamesOf(part.type === "Property" ? part.value : part.argument),
      );
    case "ArrayPattern":
      return pattern.elements.flatMap(declaredNamesOf);
    case "AssignmentPattern":
      return declaredNamesOf(pattern.left);
    case "RestElement":
      return declaredNamesOf(pattern.argument);
    default:
      return [];
  }
}

/** Whether a statement only declares types and has no runtime effect. */
export function isTypeOnly(node: Node): boolean {
  const { type, declare, importKind, exportKind } = node as unknown as Record<string, unknown>;
  if (type === "TSEnumDeclaration" || type === "TSModuleDeclaration") return declare === true;
  if (importKind === "type" || exportKind === "type" || declare === true) return true;
  return typeof type === "string" && type.startsWith("TS") && !typeWrappers.has(type);
}

const typeWrappers: ReadonlySet<string> = new Set([
  "TSAsExpression",
  "TSSatisfiesExpression",
  "TSNonNullExpression",
  "TSTypeAssertion",
  "TSInstantiationExpression",
]);

const functionTypes: ReadonlySet<string> = new Set([
  "ArrowFunctionExpression",
  "FunctionExpression",
  "FunctionDeclaration",
]);

function hasFunctionInChildren(part: object): boolean {
  return Object.entries(part).some(([name, child]) => name !== "loc" && containsFunction(child));
}

function toSyntaxProblem(source: string, error: Error & { readonly loc?: { line: number; column: number } }): Problem {
  const line = error.loc?.line ?? 1;
  const column = (error.loc?.column ?? 0) + 1;
  return { position: { source, line, column }, message: `${error.message.replace(/\s*\(\d+:\d+\)$/, "")}.` };
}
