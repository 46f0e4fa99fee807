import protobuf, { type Enum, type Field, type Type } from "protobufjs";
import { emitBlock, scalars } from "./session-codec.ts";

// Emits `writeX` and `readX` for messages of peer.proto. Unlike the session codec, it writes every field that is defined,
// even with its default value. uint64 is a number, an enum is its name, and bytes are views of the input.

const scalarTypes: Readonly<Record<string, { type: string; method: string; zero: string }>> = {
  ...scalars,
  double: { type: "number", method: "double", zero: "0" },
};

/** The messages that have a hand-written codec, which maps them to the replica's types and validates them. */
const handWritten = new Set(["Ballot", "Copies", "RecordSummary"]);

/** Returns the source of `packages/transport-grpc/src/gen/peer-codec.ts`. */
export function emitPeerCodec(writtenRoots: readonly Type[], readRoots: readonly Type[]): string {
  const [written, read] = [withNested(writtenRoots), withNested(readRoots)];
  const keyword = (message: Type, roots: readonly Type[]) => (roots.includes(message) ? "export function" : "function");
  const enums = new Set(
    read.flatMap(({ fieldsArray }) => fieldsArray.map((field) => field.resolvedType)).filter(isEnum),
  );
  const parts = [
    ...[...enums].map(({ name, values }) => `const ${name} = ${JSON.stringify(values)};`),
    ...written.map((message) => emitWriter(message, keyword(message, writtenRoots))),
    ...read.map((message) => emitReader(message, keyword(message, readRoots))),
  ];
  return `// Generated from quorate/v1/peer.proto by tools/protos/peer-codec.ts. Do not edit.

import type { WireReader, WireWriter } from "@quorate/protos/contract";
import type { Ballot, Ballot as BallotReceived, RecordSummary, RecordSummary as RecordSummaryReceived } from "@quorate/replica";
import { readBallot, writeBallot } from "../codec/ballot-codec.ts";
import { type ProcessTable, type Processes, checkUint } from "../codec/body-codec.ts";
import { type Copies, type CopiesReceived, readCopies, writeCopies } from "../codec/copies-codec.ts";
import { readRecordSummary, writeRecordSummary } from "../codec/record-summary-codec.ts";

const noBytes = Buffer.alloc(0);

/** An unknown value is returned as its number. */
function enumName(values: Record<string, number>, value: number): string {
  return Object.keys(values).find((name) => values[name] === value) ?? String(value);
}

${parts.join("\n\n")}
`;
}

function withNested(roots: readonly Type[]): readonly Type[] {
  // Iterating over the set also visits the nested messages that are added meanwhile.
  const messages = new Set(roots);
  for (const { fieldsArray } of messages) {
    for (const { resolvedType: type } of fieldsArray)
      if (isMessage(type) && !handWritten.has(type.name)) messages.add(type);
  }
  return [...messages];
}

/** A ballot refers to the frame's process table, and `Copies` has one in each row. */
function needsProcessTable({ name, fieldsArray }: Type): boolean {
  return (
    name === "Ballot" ||
    name === "Copies" ||
    fieldsArray.some(({ resolvedType }) => isMessage(resolvedType) && needsProcessTable(resolvedType))
  );
}

function isMessage(type: Field["resolvedType"]): type is Type {
  return type instanceof protobuf.Type;
}

function isEnum(type: Field["resolvedType"]): type is Enum {
  return type instanceof protobuf.Enum;
}

function processesArgument(message: Type, annotation = ""): string {
  return needsProcessTable(message) ? `, processes${annotation}` : "";
}

function scalarOf({ name, type }: Field): (typeof scalarTypes)[string] {
  const scalar = scalarTypes[type];
  if (scalar !== undefined) return scalar;
  throw new Error(`the peer codec does not support the type of field ${name}`);
}

/** Every double is a count, except in `Relay`, whose codec has its own checks. */
function checked({ name, type, parent }: Field, value: string): string {
  return type === "double" && parent?.name !== "Relay" ? `checkUint(${value}, "${name}")` : value;
}

function typeOf(field: Field, suffix: "" | "Received"): string {
  const { resolvedType: type } = field;
  if (isEnum(type)) return suffix === "" ? `keyof typeof ${type.name}` : "string";
  const element = isMessage(type) ? `${type.name}${suffix}` : scalarOf(field).type;
  return field.repeated ? `readonly ${element}[]` : element;
}

function defaultOf(field: Field): string {
  if (field.repeated) return "[]";
  if (isEnum(field.resolvedType)) return `enumName(${field.resolvedType.name}, 0)`;
  // The parser puts each `optional` field into a synthetic oneof.
  return field.partOf !== null || isMessage(field.resolvedType) ? "undefined" : scalarOf(field).zero;
}

function emitWriter(message: Type, keyword: string): string {
  const { name, fieldsArray: fields } = message;
  // The last size of each nested message predicts the width of its next length prefix.
  const sizes = fields
    .filter(({ resolvedType }) => isMessage(resolvedType))
    .map(({ id }) => `let size${name}${id} = 0;`);
  const emitValue = (field: Field, value: string): string => {
    const { id, resolvedType: nested } = field;
    if (isEnum(nested)) return `writer.varint(${id}, ${nested.name}[${value}]);`;
    if (!isMessage(nested)) return `writer.${scalarOf(field).method}(${id}, ${checked(field, value)});`;
    const content = `write${nested.name}(writer, ${value}${processesArgument(nested)});`;
    return `{ writer.begin(${id}, size${name}${id}); ${content} size${name}${id} = writer.end(); }`;
  };
  const emitWrite = (field: Field): string =>
    field.repeated
      ? `for (const item of m.${field.name}) ${emitValue(field, "item")}`
      : emitValue(field, `m.${field.name}`);
  const properties = fields.map((field) => `readonly ${field.name}?: ${typeOf(field, "")} | undefined;`);
  const statements = fields.map((field) => `if (m.${field.name} !== undefined) ${emitWrite(field)}`);
  const parameters = `writer: WireWriter, m: ${name}${processesArgument(message, ": ProcessTable")}`;
  const type = emitBlock(`export interface ${name} {`, properties);
  return [type, ...sizes, emitBlock(`${keyword} write${name}(${parameters}): void {`, statements)].join("\n\n");
}

function emitReader(message: Type, keyword: string): string {
  const { name, fieldsArray: fields } = message;
  const emitValue = (field: Field): string => {
    const { type, resolvedType: nested } = field;
    if (isEnum(nested)) return `enumName(${nested.name}, reader.varint())`;
    if (isMessage(nested)) return `read${nested.name}(reader${processesArgument(nested)})`;
    return checked(field, `reader.${type === "uint32" ? type : scalarOf(field).method}()`);
  };
  const emitRead = (field: Field): string => {
    if (!field.repeated) return `case ${field.id}: m.${field.name} = ${emitValue(field)}; break;`;
    const push = `m.${field.name}.push(${emitValue(field)})`;
    const scalar = scalarTypes[field.type];
    const mayBePacked = scalar?.type === "number" && field.getOption("packed") !== false;
    return `case ${field.id}: ${mayBePacked ? `reader.repeated("${scalar.method}", () => ${push})` : push}; break;`;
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
