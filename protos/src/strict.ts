import { definitionOf, typeIn } from "./definitions.ts";
import type { Field, Fields, WireType } from "./fields.ts";

const wireTypes: Readonly<Record<string, WireType>> = {
  double: 1,
  int32: 0,
  uint32: 0,
  uint64: 0,
  bool: 0,
  string: 2,
  bytes: 2,
};

const known = new Map<string, Fields>();

/** The fields of a message type, found when they are first needed. */
export function fieldsOf(fullName: string): Fields {
  const found = known.get(fullName);
  if (found !== undefined) return found;
  const fields = new Map<number, Field>();
  // Before its fields are there, so that a message may contain itself.
  known.set(fullName, fields);
  for (const [name, { id, type, keyType }] of Object.entries(definitionOf(fullName)?.fields ?? {})) {
    const wireType = keyType === undefined ? wireTypes[type] : 2;
    if (wireType !== undefined) {
      fields.set(id, { name, wireType, content: type === "string" && keyType === undefined ? "text" : "anything" });
      continue;
    }
    const { fullName: inner, values } = typeIn(fullName, type);
    fields.set(id, {
      name,
      ...(values === undefined ? { wireType: 2, content: fieldsOf(inner) } : { wireType: 0, content: "anything" }),
    });
  }
  return fields;
}
