import type { Node } from "./syntax.ts";
import { errorMessages } from "../error-messages.ts";

const explanations: Readonly<Record<string, readonly [what: string, instead: string]>> = {
  ClassDeclaration: ["Classes are", "use functions and plain objects"],
  ClassExpression: ["Classes are", "use functions and plain objects"],
  ImportDeclaration: ["Imports are", "the engine and the machine share one scope"],
  ExportAllDeclaration: ["Re-exports are", "declare the function here"],
  ExportDefaultDeclaration: ["Default exports are", "declare a named function"],
  ImportExpression: ["Imports are", "the engine and the machine share one scope"],
  MetaProperty: ["`import.meta` is", "remove it"],
  ThisExpression: ["`this` is", "pass the object as an argument"],
  Super: ["`super` is", "use functions and plain objects"],
  YieldExpression: ["Generators are", "return an array"],
  TaggedTemplateExpression: ["Tagged templates are", "call the function"],
  SequenceExpression: ["The comma operator is", "write two statements"],
  LabeledStatement: ["Labels are", "use a function with `return`"],
  WithStatement: ["`with` is", "refer to the object by name"],
  DebuggerStatement: ["`debugger` is", "use the step buttons"],
  TSEnumDeclaration: ["Enums are", "use strings"],
  TSModuleDeclaration: ["Namespaces are", "use functions and plain objects"],
  SpreadElement: ["Spread syntax in this position is", "list the elements"],
};

/** The error message for unsupported syntax. */
export function unsupportedSyntaxMessage(node: Node): string {
  if (node.type === "Literal") {
    return node.regex
      ? errorMessages.unsupported("Regular expressions are", "use string methods")
      : errorMessages.unsupported("BigInt values are", "use numbers");
  }
  const [what, instead] = explanations[node.type] ?? [`${node.type} is`, "use simpler constructs"];
  return errorMessages.unsupported(what, instead);
}
