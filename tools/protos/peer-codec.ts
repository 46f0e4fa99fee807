import protobuf, { type Field, type Type } from "protobufjs";
import { emitBlock, scalars } from "./session-codec.ts";

// Emits `writeX` and `readX` for messages of peer.proto. Unlike the session codec, it writes every field that is defined,
// even with its default value. uint64 is a number, and bytes are views of the input.

const scalarTypes: Readonly<Record<string, { type: string; method: string; zero: string }>> = {
  ...scalars,
  double: { type: "number", method: "double", zero: "0" },
};

/** Returns the source of `packages/transport-grpc/src/gen/peer-codec.ts`. */
export function emitPeerCodec(roots: readonly Type[]): string {
  // Iterating over the set also visits the nested messages that are added meanwhile.
  const messages = new Set(roots);
  for (const { fieldsArray } of messages) {
    for (const { resolvedType: type } of fieldsArray) if (isMessage(type) && type.name !== "Copies") messages.add(type);
  }
  const parts = [...messages].flatMap((message) => {
    const keyword = roots.includes(message) ? "export function" : "function";
    return [emitWriter(message, keyword), emitReader(message, keyword)];
  });
  return `// Generated from quorate/v1/peer.proto by tools/protos/peer-codec.ts. Do not edit.

import type { WireReader, WireWriter } from "@quorate/protos/contract";
import { type Copies, type CopiesReceived, readCopies, writeCopies } from "../codec/copies-codec.ts";
import type { ProcessTable, Processes } from "../codec/body-codec.ts";

const noBytes = Buffer.alloc(0);

${parts.join("\n\n")}
`;
}

/** `Copies` is encoded by hand, row by row. Its ballots refer to the frame's process table. */
function needsProcessTable({ name, fieldsArray }: Type): boolean {
  return (
    name === "Copies" ||
    fieldsArray.some(({ resolvedType }) => isMessage(resolvedType) && needsProcessTable(resolvedType))
  );
}

function isMessage(type: Field["resolvedType"]): type is Type {
  return type instanceof protobuf.Type;
}

function processesArgument(message: Type, annotation = ""): string {
  return needsProcessTable(message) ? `, processes${annotation}` : "";
}

function scalarOf({ name, type, repeated }: Field): (typeof scalarTypes)[string] {
  const scalar = scalarTypes[type];
  if (scalar !== undefined && (!repeated || type === "string")) return scalar;
  throw new Error(`the peer codec does not support the type of field ${name}`);
}

function typeOf(field: Field, suffix: string): string {
  if (isMessage(field.resolvedType) && !field.repeated) return `${field.type}${suffix}`;
  return field.repeated ? `readonly ${scalarOf(field).type}[]` : scalarOf(field).type;
}

function defaultOf(field: Field): string {
  if (field.repeated) return "[]";
  // The parser puts each `optional` field into a synthetic oneof.
  return field.partOf !== null || isMessage(field.resolvedType) ? "undefined" : scalarOf(field).zero;
}

function emitWriter(message: Type, keyword: string): string {
  const { name, fieldsArray: fields } = message;
  // The last size of each nested message predicts the width of its next length prefix.
  const sizes = fields
    .filter(({ resolvedType }) => isMessage(resolvedType))
    .map(({ id }) => `let size${name}${id} = 0;`);
  const emitWrite = (field: Field): string => {
    const { id, resolvedType: nested } = field;
    const value = `m.${field.name}`;
    if (field.repeated) return `for (const item of ${value}) writer.${scalarOf(field).method}(${id}, item);`;
    if (!isMessage(nested)) return `writer.${scalarOf(field).method}(${id}, ${value});`;
    const content = `write${nested.name}(writer, ${value}${processesArgument(nested)});`;
    return `{ writer.begin(${id}, size${name}${id}); ${content} size${name}${id} = writer.end(); }`;
  };
  const properties = fields.map((field) => `readonly ${field.name}?: ${typeOf(field, "")} | undefined;`);
  const statements = fields.map((field) => `if (m.${field.name} !== undefined) ${emitWrite(field)}`);
  const parameters = `writer: WireWriter, m: ${name}${processesArgument(message, ": ProcessTable")}`;
  const type = emitBlock(`export interface ${name} {`, properties);
  return [type, ...sizes, emitBlock(`${keyword} write${name}(${parameters}): void {`, statements)].join("\n\n");
}

function emitReader(message: Type, keyword: string): string {
  const { name, fieldsArray: fields } = message;
  const emitRead = (field: Field): string => {
    const { resolvedType: nested } = field;
    const value = isMessage(nested)
      ? `read${nested.name}(reader${processesArgument(nested)})`
      : `reader.${scalarOf(field).method}()`;
    return `case ${field.id}: m.${field.name}${field.repeated ? `.push(${value})` : ` = ${value}`}; break;`;
  };
  const properties = fields.map((field) => {
    const absent = defaultOf(field) === "undefined" ? " | undefined" : "";
    return `readonly ${field.name}: ${typeOf(field, "Received")}${absent};`;
  });
  const parameters = `reader: WireReader${processesArgument(message, ": Processes")}`;
  const cases = emitBlock("switch (field) {", [...fields.map(emitRead), "default: reader.skip();"]);
  const body = emitBlock(`${keyword} read${name}(${parameters}): ${name}Received {`, [
    `const m: any = { ${fields.map((field) => `${field.name}: ${defaultOf(field)}`).join(", ")} };`,
    "const outer = reader.enter();",
    emitBlock("for (let field = reader.next(); field !== 0; field = reader.next()) {", [cases]),
    "reader.leave(outer);",
    "return m;",
  ]);
  return `${emitBlock(`export interface ${name}Received {`, properties)}\n\n${body}`;
}
