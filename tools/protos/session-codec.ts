import type { Type } from "protobufjs";
import {
  type Field,
  type Message,
  type Property,
  type Scalar,
  type ValueType,
  buildModels,
  soleOneof,
} from "./session-model.ts";

// Emits a type and four functions for each message of a session: `readX` and `writeX`, which decode and encode it, and
// `fromWireX` and `toWireX`, which convert from and to the object form of the unary calls.

export const scalars: Readonly<Record<Scalar, { type: string; method: string; zero: string }>> = {
  string: { type: "string", method: "text", zero: '""' },
  bytes: { type: "Uint8Array", method: "bytes", zero: "noBytes" },
  bool: { type: "boolean", method: "bool", zero: "false" },
  uint32: { type: "number", method: "varint", zero: "0" },
  uint64: { type: "number", method: "varint", zero: "0" },
};

/** Returns the source of `protos/src/gen/session-codec.ts`. */
export function emitSessionCodec(roots: readonly Type[]): string {
  const parts = buildModels(roots).flatMap((message) => [
    typeDeclaration(message),
    emitReader(message),
    emitWriter(message),
    emitFromWire(message),
    emitToWire(message),
  ]);
  return `// Generated from quorate/v1/session.proto by tools/protos/session-codec.ts. Do not edit.

import type { WireReader } from "../wire/wire-reader.ts";
import type { WireWriter } from "../wire/wire-writer.ts";
import { readStringEntry, writeStringMap } from "../wire/string-map.ts";

const noBytes = Buffer.alloc(0);

${parts.join("\n\n")}
`;
}

export function emitBlock(head: string, lines: readonly string[], tail = "}"): string {
  return [head, ...lines.flatMap((line) => line.split("\n")).map((line) => `  ${line}`), tail].join("\n");
}

function docComment(comment: string | null): string {
  return comment === null ? "" : `/** ${comment.replaceAll("\n", " ")} */\n`;
}

function typeOf(type: ValueType): string {
  if (type.kind === "scalar") return scalars[type.scalar].type;
  if (type.kind === "message") return type.message.name;
  return [...Object.keys(type.values).map((name) => `"${name}"`), "undefined"].join(" | ");
}

function propertyType({ shape, fields }: Property): string {
  const type = typeOf(fields[0].type);
  const memberType = ({ name, type }: Field): string =>
    type.kind === "message"
      ? `({ readonly kind: "${name}" } & ${type.message.name})`
      : `{ readonly kind: "${name}"; readonly ${name}: ${typeOf(type)} }`;
  return {
    implicit: type,
    explicit: `${type} | undefined`,
    repeated: `readonly ${type}[]`,
    map: "Readonly<Record<string, string>>",
    oneof: [...fields.map(memberType), "undefined"].join(" | "),
  }[shape];
}

function typeDeclaration(message: Message): string {
  const { name, comment, properties } = message;
  const sole = soleOneof(message);
  if (sole !== undefined) return `${docComment(comment)}export type ${name} = ${propertyType(sole)};`;
  const lines = properties.map((property) => {
    const type = propertyType(property);
    const declared = property.isOmittable ? `?: ${type.replace(/( \| undefined)?$/, " | undefined")}` : `: ${type}`;
    return `${docComment(property.comment)}readonly ${property.name}${declared};`;
  });
  return emitBlock(`${docComment(comment)}export interface ${name} {`, lines);
}

function defaultLiteral(type: ValueType): string {
  if (type.kind === "enum") return `"${Object.keys(type.values)[0]}"`;
  return type.kind === "scalar" ? scalars[type.scalar].zero : "undefined";
}

/** The object literal of an empty message. Inlining it gives each kind of object one hidden class. */
function emptyLiteral({ properties }: Message, tag?: string): string {
  const initialValue = ({ shape, fields }: Property): string =>
    ({ implicit: defaultLiteral(fields[0].type), repeated: "[]", map: "Object.create(null)" })[shape as string] ??
    "undefined";
  const entries = properties
    .filter(({ isOmittable }) => !isOmittable)
    .map((one) => `${one.name}: ${initialValue(one)}`);
  return `{ ${[...(tag === undefined ? [] : [`kind: "${tag}"`]), ...entries].join(", ")} }`;
}

/** The expression that reads one value. A message is merged into `previous`, as protobuf specifies. */
function emitReadValue(type: ValueType, previous?: string): string {
  if (type.kind === "scalar") return `reader.${scalars[type.scalar].method}()`;
  if (type.kind === "enum") {
    const names = Object.fromEntries(Object.entries(type.values).map(([name, number]) => [number, name]));
    return `(${JSON.stringify(names)} as Record<number, string>)[reader.varint()]`;
  }
  const { message } = type;
  const initial = soleOneof(message) === undefined ? emptyLiteral(message) : "undefined";
  return `read${message.name}(reader, ${previous === undefined ? initial : `${previous} ?? ${initial}`})`;
}

function emitReadField({ shape, isOmittable }: Property, { name, type }: Field, target: string): string {
  const containerOf = (initial: string): string => (isOmittable ? `(${target} ??= ${initial})` : target);
  if (shape === "repeated") return `reader.countElement(); ${containerOf("[]")}.push(${emitReadValue(type)});`;
  if (shape === "map") return `readStringEntry(reader, ${containerOf("Object.create(null)")});`;
  if (shape === "implicit" && isOmittable) {
    // Some encoders send default values, which mean the same as an absent field.
    const assign = `if (${emitIsNonDefault(type, "value")}) ${target} = value; else delete ${target};`;
    return `{ const value = ${emitReadValue(type)}; ${assign} }`;
  }
  if (shape !== "oneof") return `${target} = ${emitReadValue(type, target)};`;
  if (type.kind !== "message") return `${target} = { kind: "${name}", ${name}: ${emitReadValue(type)} };`;
  const previous = `${target}?.kind === "${name}" ? ${target} : ${emptyLiteral(type.message, name)}`;
  return `${target} = read${type.message.name}(reader, ${previous});`;
}

/** The expression for a property of the object `m`. */
function propertyAccess(message: Message, { name }: Property): string {
  return soleOneof(message) === undefined ? `m.${name}` : "m";
}

function emitReader(message: Message): string {
  const { name, properties } = message;
  const cases = properties.flatMap((property) =>
    property.fields.map(
      (field) => `case ${field.id}: ${emitReadField(property, field, propertyAccess(message, property))} break;`,
    ),
  );
  const loop = [emitBlock("switch (field) {", [...cases, "default: reader.skip();"])];
  const initial = soleOneof(message) === undefined ? ` = ${emptyLiteral(message)}` : "";
  return emitBlock(`export function read${name}(reader: WireReader, m: any${initial}, isNested = true): ${name} {`, [
    "const outer = isNested ? reader.enter() : 0;",
    emitBlock("for (let field = reader.next(); field !== 0; field = reader.next()) {", loop),
    "if (isNested) reader.leave(outer);",
    "return m;",
  ]);
}

/** The condition that a value, which is not undefined, differs from the default of its type. */
function emitIsNonDefault(type: ValueType, value: string): string {
  return type.kind === "scalar" && type.scalar === "bytes"
    ? `${value}.length !== 0`
    : `${value} !== ${defaultLiteral(type)}`;
}

function emitWriter(message: Message): string {
  // The last size of each nested message predicts the width of its next length prefix, which saves moving its content.
  const sizes: string[] = [];
  const emitWrite = ({ id, type }: Field, value: string): string => {
    if (type.kind === "scalar") return `writer.${scalars[type.scalar].method}(${id}, ${value});`;
    if (type.kind === "enum") return `writer.varint(${id}, ${JSON.stringify(type.values)}[${value}!]);`;
    const size = `size${message.name}${id}`;
    sizes.push(`let ${size} = 0;\n`);
    return `{ writer.begin(${id}, ${size}); write${type.message.name}(writer, ${value}); ${size} = writer.end(); }`;
  };
  const lines = message.properties.map((property) => {
    const value = propertyAccess(message, property);
    const [field] = property.fields;
    const memberType = (one: Field): string =>
      `case "${one.name}": ${emitWrite(one, one.type.kind === "message" ? value : `${value}.${one.name}`)} break;`;
    const present = `${value} !== undefined`;
    switch (property.shape) {
      case "implicit":
        return `if (${present} && ${emitIsNonDefault(field.type, value)}) ${emitWrite(field, value)}`;
      case "explicit":
        return `if (${present}) ${emitWrite(field, value)}`;
      case "repeated":
        return `if (${present}) for (const item of ${value}) ${emitWrite(field, "item")}`;
      case "map":
        return `if (${present}) writeStringMap(writer, ${field.id}, ${value});`;
      case "oneof":
        return emitBlock(`switch (${value}?.kind) {`, property.fields.map(memberType));
    }
  });
  const parameters = lines.length === 0 ? ["_writer", "_m"] : ["writer", "m"];
  const head = `export function write${message.name}(${parameters[0]}: WireWriter, ${parameters[1]}: ${message.name}): void {`;
  return sizes.join("") + emitBlock(head, lines);
}

function fromWireValue(type: ValueType, value: string): string {
  if (type.kind === "message") return `fromWire${type.message.name}(${value})`;
  // An unknown enum value arrives as its number.
  if (type.kind === "enum") return `(typeof ${value} === "string" ? ${value} : undefined)`;
  return type.scalar === "uint64" ? `Number(${value})` : value;
}

function emitFromWire(message: Message): string {
  const lines = message.properties.flatMap((property) => {
    const target = propertyAccess(message, property);
    return property.fields.map(({ name, type }) => {
      const source = `wire.${name}`;
      const value = fromWireValue(type, source);
      switch (property.shape) {
        case "implicit":
          return `if (${source} != null${property.isOmittable ? ` && ${emitIsNonDefault(type, value)}` : ""}) ${target} = ${value};`;
        case "explicit":
        case "map":
          return `if (${source} != null) ${target} = ${value};`;
        case "repeated":
          return `if (${source}?.length) ${target} = ${source}.map((item: any) => ${fromWireValue(type, "item")});`;
        case "oneof":
          return `if (wire.${property.name} === "${name}") ${target} = { kind: "${name}", ${
            type.kind === "message" ? `...${fromWireValue(type, `${source} ?? {}`)}` : `${name}: ${value}`
          } };`;
      }
    });
  });
  const initial = soleOneof(message) === undefined ? `const m: any = ${emptyLiteral(message)};` : "let m: any;";
  const head = `export function fromWire${message.name}(${lines.length === 0 ? "_" : ""}wire: any): ${message.name} {`;
  return emitBlock(head, [initial, ...lines, "return m;"]);
}

/**
 * Idempotency records hash the encoding of a converted transaction, so it must not change between releases: required
 * properties are always set, and omittable ones only when they differ from the default.
 */
function emitToWire(message: Message): string {
  const convert = (type: ValueType, value: string): string =>
    type.kind === "message" ? `toWire${type.message.name}(${value})` : value;
  const lines = message.properties.flatMap((property) => {
    const source = propertyAccess(message, property);
    const { shape, fields, isOmittable } = property;
    return fields.map(({ name, type }) => {
      if (shape === "oneof") {
        const value = type.kind === "message" ? convert(type, source) : `${source}.${name}`;
        return `if (${source}?.kind === "${name}") wire.${name} = ${value};`;
      }
      const value = shape === "repeated" ? `${source}.map((item) => ${convert(type, "item")})` : convert(type, source);
      const nonDefault = shape === "implicit" && isOmittable ? ` && ${emitIsNonDefault(type, source)}` : "";
      return `if (${source} !== undefined${nonDefault}) wire.${name} = ${value};`;
    });
  });
  const head = `export function toWire${message.name}(${lines.length === 0 ? "_" : ""}m: ${message.name}): any {`;
  return emitBlock(head, ["const wire: any = {};", ...lines, "return wire;"]);
}
