import { definitionOf, resolveFieldType } from "./definitions.ts";
import type { FieldDefinition } from "./schema.ts";
import { WireReader } from "./wire/wire-reader.ts";
import { WireWriter } from "./wire/wire-writer.ts";
import { readStringEntry, writeStringMap } from "./wire/string-map.ts";

/** A message as an object, with uint64 as decimal strings and enums as their names. */
type Message = Readonly<Record<string, unknown>>;

/** Encodes and decodes messages of one type. */
export interface Codec<Sent = object, Received = object> {
  readonly serialize: (message: Sent) => Buffer;
  /** Throws a DecodeError if the message is malformed. Decoded bytes fields are views of the input. */
  readonly deserialize: (bytes: Buffer) => Received;
}

/** Encodes and decodes the values of one field type. */
interface FieldCodec {
  /** The encoding of the elements of a packed repeated field. Absent for types that cannot be packed. */
  readonly packedAs?: "varint" | "double";
  write(writer: WireWriter, field: number, value: unknown): void;
  /**
   * Reads one value. A nested message is merged into `previous`, the value of an earlier occurrence of the same field.
   */
  read(reader: WireReader, previous?: unknown): unknown;
  /** The default value of a field that was not sent. */
  defaultValue(): unknown;
}

interface Field {
  readonly name: string;
  readonly id: number;
  readonly kind: FieldCodec;
  readonly shape: "one" | "many" | "map";
  /** The name of the oneof that the field belongs to. Such a field has no default value. */
  readonly choice: string | undefined;
}

/**
 * Returns the codec of a message type, such as "quorate.v1.PutRequest". It interprets the generated schema, and takes
 * and returns objects of the generated types. It is built on first use, which keeps startup fast.
 */
export function codecOf<Sent = object, Received = object>(fullName: string, isRequest = false): Codec<Sent, Received> {
  let fields: readonly Field[] | undefined;
  const getFields = (): readonly Field[] => (fields ??= fieldsOf(fullName));
  return {
    serialize: (message) => {
      // Discard anything that a failed call left in the writer.
      writer.reset();
      writeMessage(writer, getFields(), message as Message);
      return writer.finish();
    },
    deserialize: (bytes) => {
      const reader = new WireReader(bytes);
      return readMessage(isRequest ? reader.beginRequest() : reader, getFields()) as Received;
    },
  };
}

/** The messages of these services are batches, for which nodes have decoders with their own limits. */
const batchServices: readonly string[] = ["quorate.v1.Peer", "quorate.v1.Session"];

/** Returns the codec of a service's request type. Its decoder rejects a request with too many elements. */
export function requestCodecOf(service: string, requestType: string | undefined): Codec {
  return codecOf(`quorate.v1.${requestType}`, !batchServices.includes(service));
}

const writer = new WireWriter();
const noBytes = Buffer.alloc(0);

const text: FieldCodec = {
  write: (writer, field, value) => writer.text(field, String(value)),
  read: (reader) => reader.text(),
  defaultValue: () => "",
};
const bytes: FieldCodec = {
  write: (writer, field, value) =>
    writer.bytes(field, typeof value === "string" ? Buffer.from(value, "base64") : (value as Uint8Array)),
  read: (reader) => reader.bytes(),
  defaultValue: () => noBytes,
};
const bool: FieldCodec = {
  packedAs: "varint",
  write: (writer, field, value) => writer.bool(field, value === true),
  read: (reader) => reader.bool(),
  defaultValue: () => false,
};
const number: FieldCodec = {
  packedAs: "varint",
  write: (writer, field, value) => writer.varint(field, Number(value)),
  read: (reader) => reader.varint(),
  defaultValue: () => 0,
};
const uint32: FieldCodec = { ...number, read: (reader) => reader.uint32() };
const uint64: FieldCodec = {
  packedAs: "varint",
  write: (writer, field, value) => writer.uint64(field, typeof value === "number" ? value : String(value)),
  read: (reader) => reader.uint64(),
  defaultValue: () => "0",
};
const double: FieldCodec = {
  packedAs: "double",
  write: (writer, field, value) => writer.double(field, Number(value)),
  read: (reader) => reader.double(),
  defaultValue: () => 0,
};

const scalars: ReadonlyMap<string, FieldCodec> = new Map([
  ["string", text],
  ["bytes", bytes],
  ["bool", bool],
  ["uint32", uint32],
  // No int32 field in these protos is ever negative.
  ["int32", number],
  ["uint64", uint64],
  ["double", double],
]);

function enumFieldCodec(values: Readonly<Record<string, number>>): FieldCodec {
  const names = new Map(Object.entries(values).map(([name, value]) => [value, name]));
  return {
    packedAs: "varint",
    write: (writer, field, value) =>
      writer.varint(field, typeof value === "number" ? value : (values[String(value)] ?? 0)),
    // An unknown enum value is returned as its number.
    read: (reader) => {
      const value = reader.varint();
      return names.get(value) ?? value;
    },
    defaultValue: () => names.get(0),
  };
}

function messageFieldCodec(fullName: string): FieldCodec {
  let fields: readonly Field[] | undefined;
  const getFields = (): readonly Field[] => (fields ??= fieldsOf(fullName));
  // The size of the last message predicts the width of the next length prefix.
  let lastBytes = 0;
  return {
    write: (writer, field, value) => {
      writer.begin(field, lastBytes);
      writeMessage(writer, getFields(), value as Message);
      lastBytes = writer.end();
    },
    read: (reader, previous) => {
      const outer = reader.enter();
      const message = readMessage(reader, getFields(), (previous ?? undefined) as Record<string, unknown> | undefined);
      reader.leave(outer);
      return message;
    },
    defaultValue: () => null,
  };
}

function writeMessage(writer: WireWriter, fields: readonly Field[], message: Message): void {
  for (const { name, id, kind, shape } of fields) {
    const value = message[name];
    if (value === undefined || value === null) continue;
    if (shape === "one") kind.write(writer, id, value);
    else if (shape === "many") for (const one of value as readonly unknown[]) kind.write(writer, id, one);
    else writeStringMap(writer, id, value as Record<string, string>);
  }
}

function emptyMessage(fields: readonly Field[]): Record<string, unknown> {
  const message: Record<string, unknown> = {};
  for (const { name, kind, shape, choice } of fields) {
    if (choice === undefined) message[name] = shape === "one" ? kind.defaultValue() : shape === "many" ? [] : {};
  }
  return message;
}

function readMessage(
  reader: WireReader,
  fields: readonly Field[],
  message: Record<string, unknown> = emptyMessage(fields),
): object {
  for (let id = reader.next(); id !== 0; id = reader.next()) {
    const field = fields.find((one) => one.id === id);
    if (field === undefined) reader.skip();
    else readField(reader, field, message);
  }
  return message;
}

function readField(reader: WireReader, { name, kind, shape, choice }: Field, message: Record<string, unknown>): void {
  reader.nameField(name);
  if (shape === "many") readElements(reader, kind, message[name] as unknown[]);
  else if (shape === "map") readStringEntry(reader, message[name] as Record<string, string>);
  else {
    // Reading a member of a oneof clears the member that was read before it.
    const other = choice === undefined ? undefined : (message[choice] as string | undefined);
    if (other !== undefined && other !== name) delete message[other];
    message[name] = kind.read(reader, message[name]);
    if (choice !== undefined) message[choice] = name;
  }
}

/** Accepts packed and unpacked numbers. They are always written unpacked. */
function readElements(reader: WireReader, kind: FieldCodec, list: unknown[]): void {
  if (kind.packedAs === undefined) readElement(reader, kind, list);
  else reader.repeated(kind.packedAs, () => readElement(reader, kind, list));
}

function readElement(reader: WireReader, kind: FieldCodec, list: unknown[]): void {
  reader.countElement();
  list.push(kind.read(reader));
}

function fieldsOf(fullName: string): readonly Field[] {
  const { fields = {}, oneofs = {} } = definitionOf(fullName) ?? {};
  const choices = new Map(Object.entries(oneofs).flatMap(([name, { oneof }]) => oneof.map((field) => [field, name])));
  return Object.entries(fields).map(([name, definition]) => ({
    name,
    id: definition.id,
    kind: fieldCodecOf(fullName, definition),
    shape: definition.keyType === undefined ? (definition.rule === "repeated" ? "many" : "one") : "map",
    choice: choices.get(name),
  }));
}

function fieldCodecOf(message: string, { type, keyType }: FieldDefinition): FieldCodec {
  if (keyType !== undefined && (keyType !== "string" || type !== "string"))
    throw new Error(`internal error: protobuf message ${message} has a map other than map<string, string>`);
  const scalar = scalars.get(type);
  if (scalar !== undefined) return scalar;
  const { fullName, values } = resolveFieldType(message, type);
  return values === undefined ? messageFieldCodec(fullName) : enumFieldCodec(values);
}
