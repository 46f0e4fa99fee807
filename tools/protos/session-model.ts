import protobuf from "protobufjs";

// Maps the messages of session.proto to the object form that `readRequests` and `writeResponse` use:
// - uint64 is a number, and an enum is its name, or undefined for an unknown value;
// - a oneof is one property holding a tagged object, `{ kind: "put", ...fields }` or `{ kind: "revision", revision }`;
// - a message that consists of a single oneof is that tagged object;
// - only the top-level message has a response header.

export type Scalar = "string" | "bytes" | "bool" | "uint32" | "uint64";

export type ValueType =
  | { readonly kind: "scalar"; readonly scalar: Scalar }
  | { readonly kind: "enum"; readonly values: Readonly<Record<string, number>> }
  | { readonly kind: "message"; readonly message: Message };

export interface Field {
  readonly name: string;
  readonly id: number;
  readonly type: ValueType;
}

/** One property of a decoded object. */
export interface Property {
  readonly name: string;
  readonly comment: string | null;
  /** `implicit` has a default value that is not sent. `explicit` is an `optional` or message field. */
  readonly shape: "implicit" | "explicit" | "repeated" | "map" | "oneof";
  /** The members of a oneof, or else the property's only field. */
  readonly fields: readonly [Field, ...Field[]];
  /** Whether the property may be omitted. The decoder sets it only if it was sent. */
  readonly isOmittable: boolean;
}

export interface Message {
  readonly name: string;
  readonly comment: string | null;
  readonly properties: readonly Property[];
}

/**
 * The last field of each released message that callers must supply. Later fields are optional properties, so that a new
 * field breaks no program that constructs the message. Do not raise these numbers.
 */
const lastRequiredField: Readonly<Record<string, number>> = {
  SessionRequest: 12,
  SessionResponse: 12,
  SessionResponses: 3,
  SessionError: 5,
  ResponseHeader: 3,
  GetRequest: 1,
  GetResponse: 4,
  PutRequest: 2,
  PutResponse: 4,
  DeleteRequest: 2,
  DeleteResponse: 2,
  CompareAndSetRequest: 4,
  CompareAndSetResponse: 3,
  ListRequest: 8,
  ListResponse: 4,
  ListEntry: 4,
  ExecuteRequest: 4,
  ExecuteResponse: 4,
  GetStateRequest: 2,
  GetStateResponse: 4,
  DeleteStateRequest: 3,
  DeleteStateResponse: 2,
  ListStatesRequest: 7,
  ListStatesResponse: 4,
  ListedState: 4,
  TxnRequest: 4,
  TxnResponse: 3,
  TxnCompare: 8,
};

/** Returns the models of these messages and of every message that they contain. */
export function buildModels(roots: readonly protobuf.Type[]): readonly Message[] {
  const models = new Map<protobuf.Type, Message>();

  function buildModel(parsed: protobuf.Type): Message {
    const known = models.get(parsed);
    if (known !== undefined) return known;
    const fields = parsed.fieldsArray.filter(({ type }) => type !== "ResponseHeader" || roots.includes(parsed));
    const groups = Map.groupBy(fields, (field) => (shapeOf(field) === "oneof" ? field.partOf : field));
    const properties = [...groups.values()].map((group): Property => {
      const [first, ...others] = group as [protobuf.Field, ...protobuf.Field[]];
      const shape = shapeOf(first);
      const { name, comment } = (shape === "oneof" ? first.partOf : null) ?? first;
      const isOmittable = first.id > (lastRequiredField[parsed.name] ?? Number.POSITIVE_INFINITY);
      return { name, comment, shape, fields: [fieldOf(first), ...others.map(fieldOf)], isOmittable };
    });
    const model = { name: parsed.name, comment: parsed.comment, properties };
    models.set(parsed, model);
    return model;
  }

  function fieldOf(field: protobuf.Field): Field {
    const { name, id, type, resolvedType } = field;
    if (!isSupported(field)) throw new Error(`the session codec does not support the type of field ${name} = ${id}`);
    if (resolvedType === null) return { name, id, type: { kind: "scalar", scalar: type as Scalar } };
    if (resolvedType instanceof protobuf.Enum) return { name, id, type: { kind: "enum", values: resolvedType.values } };
    return { name, id, type: { kind: "message", message: buildModel(resolvedType) } };
  }

  for (const root of roots) buildModel(root);
  return [...models.values()];
}

/** Returns the oneof that a message consists of, if it has no other fields. */
export function soleOneof({ properties }: Message): Property | undefined {
  return properties.length === 1 && properties[0]?.shape === "oneof" ? properties[0] : undefined;
}

function shapeOf({ name, map, repeated, partOf, resolvedType }: protobuf.Field): Property["shape"] {
  if (map) return "map";
  if (repeated) return "repeated";
  // The parser puts each `optional` field into a synthetic oneof.
  if (partOf !== null) return partOf.name === `_${name}` ? "explicit" : "oneof";
  return resolvedType instanceof protobuf.Type ? "explicit" : "implicit";
}

/** Repeated numbers are unsupported because other implementations send them packed. */
function isSupported(field: protobuf.Field): boolean {
  const { type, repeated, resolvedType } = field;
  if (field instanceof protobuf.MapField) return field.keyType === "string" && type === "string";
  if (type === "string" || type === "bytes" || resolvedType instanceof protobuf.Type) return true;
  return !repeated && (resolvedType !== null || ["bool", "uint32", "uint64"].includes(type));
}
