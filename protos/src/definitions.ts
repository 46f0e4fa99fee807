import { schema } from "./gen/schema.ts";
import type { Definition } from "./schema.ts";

/** Looks up a definition by its fully qualified name, such as "quorate.v1.PutRequest". */
export function definitionOf(fullName: string): Definition | undefined {
  let found: Definition | undefined = schema;
  for (const name of fullName.split(".")) found = found?.nested?.[name];
  return found;
}

/** Resolves the type name of a field, searching the message's scope and then each enclosing scope. */
export function resolveFieldType(message: string, type: string): Definition & { readonly fullName: string } {
  for (let scope = message; ; scope = scope.slice(0, Math.max(0, scope.lastIndexOf(".")))) {
    const fullName = scope === "" ? type : `${scope}.${type}`;
    const found = definitionOf(fullName);
    if (found !== undefined) return { ...found, fullName };
    if (scope === "")
      throw new Error(`internal error: protobuf message ${message} has a field of the undefined type ${type}`);
  }
}
