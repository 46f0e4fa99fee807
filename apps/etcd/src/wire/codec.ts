import { messageOf } from "@quorate/primitives";
import protobuf, { type Field, type Reader, type Type, type Writer } from "protobufjs";
import { EtcdError } from "./errors.ts";

// The codecs that protobufjs generates use Long objects, write default values and ignore wire types. These use its
// parser, reader and writer.

/** A message in which any field may be omitted. */
export type Sparse<T> = T extends Uint8Array | bigint | number | string | boolean
  ? T
  : { readonly [Name in keyof T]?: Sparse<T[Name]> | undefined };

export interface Codec<Message> {
  /** The reflected type, which has the field names of the schema. */
  readonly type: Type;
  readonly encode: (message: Sparse<Message>) => Uint8Array;
  /** Yields the result of `encode` in parts, each of which takes little time. Some are empty. */
  readonly encodeParts: (message: Sparse<Message>) => Iterable<Uint8Array>;
  /** Fills in default values, and throws an `EtcdError` for malformed input. Byte fields are views of the input. */
  readonly decode: (bytes: Uint8Array) => Message;
}

type Fields = Record<string, unknown>;

interface ValueCodec {
  readonly wireType: number;
  readonly zero: unknown;
  readonly message?: MessageCodec;
  read(reader: Reader, depth: number): unknown;
  write(writer: Writer, value: never): unknown;
}

interface FieldCodec extends ValueCodec {
  readonly name: string;
  readonly tag: number;
  readonly repeated: boolean;
  /** The members of the field's oneof, if it has one. */
  readonly oneof: readonly string[] | undefined;
}

/** The default value of a byte field. */
export const noBytes: Uint8Array = Buffer.alloc(0);
const noItems: readonly unknown[] = Object.freeze([]);
const [varint, delimited] = [0, 2];
/** Whether a command is valid must not depend on the size of a gateway's stack. */
const depthMax = 512;
const itemsPerPart = 512;

/** Larger magnitudes saturate, which preserves their order relative to every real revision, count and TTL. */
function readNumber(reader: Reader): number {
  const { low, high } = reader.int64();
  return high === 0 ? low >>> 0 : Math.max(-(2 ** 53), Math.min(2 ** 53, high * 2 ** 32 + (low >>> 0)));
}

function idCodec(unsigned: boolean): ValueCodec {
  return {
    wireType: varint,
    zero: 0n,
    read(reader) {
      const { low, high } = reader.int64();
      return (BigInt(unsigned ? high >>> 0 : high) << 32n) | BigInt(low >>> 0);
    },
    write: (writer, id: bigint) => writer.int64({ low: Number(id & 0xffffffffn), high: Number(id >> 32n), unsigned }),
  };
}

const integer: ValueCodec = { wireType: varint, zero: 0, read: readNumber, write: (to, value) => to.int64(value) };
const scalars: Record<string, ValueCodec> = {
  bool: { wireType: varint, zero: false, read: (from) => from.bool(), write: (to, value) => to.bool(value) },
  bytes: { wireType: delimited, zero: noBytes, read: (from) => from.bytes(), write: (to, value) => to.bytes(value) },
  string: { wireType: delimited, zero: "", read: (from) => from.string(), write: (to, value) => to.string(value) },
};

/** Converts `range_end` to `rangeEnd`, and `grantedTTL` to `grantedTtl`. */
function propertyName(name: string): string {
  return protobuf.util.camelCase(name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toLowerCase());
}

function valueCodec({ name, type, long, resolvedType }: Field, known: Map<Type, MessageCodec>): ValueCodec {
  if (long && /^(id|lease|leader)$|Id$/.test(propertyName(name))) return idCodec(type === "uint64");
  if (!(resolvedType instanceof protobuf.Type)) return scalars[type] ?? integer;
  const codec = known.get(resolvedType) ?? new MessageCodec(resolvedType, known);
  return {
    wireType: delimited,
    zero: undefined,
    message: codec,
    read: (reader, depth) => codec.read(reader, reader.uint32() + reader.pos, depth + 1),
    write: (writer, message) => codec.write(writer.fork(), message).ldelim(),
  };
}

class MessageCodec {
  readonly #fields = new Map<number, FieldCodec>();
  readonly #defaults: Fields;

  constructor(type: Type, known: Map<Type, MessageCodec>) {
    known.set(type, this);
    for (const field of type.fieldsArray) {
      const value = valueCodec(field, known);
      const [name, oneof] = [propertyName(field.name), field.partOf?.oneof.map(propertyName)];
      this.#fields.set(field.id, {
        ...value,
        name,
        oneof,
        tag: field.id * 8 + value.wireType,
        repeated: field.repeated,
      });
    }
    const plain = [...this.#fields.values()].filter(({ oneof }) => oneof === undefined);
    this.#defaults = Object.fromEntries(plain.map(({ name, repeated, zero }) => [name, repeated ? noItems : zero]));
  }

  write(writer: Writer, message: Fields): Writer {
    for (const field of this.#fields.values()) {
      const value = message[field.name];
      if (value === undefined) continue;
      if (field.repeated) for (const item of value as never[]) field.write(writer.uint32(field.tag), item);
      else if (field.oneof || (field.zero === noBytes ? (value as Uint8Array).length > 0 : value !== field.zero)) {
        field.write(writer.uint32(field.tag), value as never);
      }
    }
    return writer;
  }

  *writeParts(message: Fields): Generator<Uint8Array> {
    for (const { name, tag, repeated, message: codec } of this.#fields.values()) {
      const value = message[name];
      if (value === undefined) continue;
      const items = (repeated ? value : [value]) as Fields[];
      if (codec !== undefined && [...codec.#fields.values()].some((field) => field.message)) {
        for (const item of items) yield* withLength(tag, codec.writeParts(item));
        continue;
      }
      for (let start = 0; start < items.length; start += itemsPerPart) {
        const part = repeated ? items.slice(start, start + itemsPerPart) : value;
        yield this.write(protobuf.Writer.create(), { [name]: part }).finish();
      }
    }
  }

  read(reader: Reader, end: number, depth: number): Fields {
    if (depth > depthMax) throw new Error(`messages must be nested at most ${depthMax} deep`);
    const message = { ...this.#defaults };
    let chosen: string | undefined;
    while (reader.pos < end) {
      const tag = reader.uint32();
      const field = this.#fields.get(tag >>> 3);
      if (tag < 8) throw new Error("illegal field number 0");
      if (field === undefined) reader.skipType(tag & 7);
      else if (tag !== field.tag && !(field.repeated && (tag & 7) === delimited)) {
        throw new Error(`wrong wire type ${tag & 7} for field ${field.name}`);
      } else if (field.repeated) {
        if (message[field.name] === noItems) message[field.name] = [];
        const items = message[field.name] as unknown[];
        if (tag === field.tag) items.push(field.read(reader, depth));
        else
          for (const packed = protobuf.Reader.create(reader.bytes()); packed.pos < packed.len; )
            items.push(field.read(packed, depth));
      } else {
        if (chosen !== undefined && field.oneof?.includes(chosen)) delete message[chosen];
        if (field.oneof) chosen = field.name;
        message[field.name] = field.read(reader, depth);
      }
    }
    if (reader.pos > end) throw new Error("unexpected EOF");
    return message;
  }
}

/** A nested message starts with its length, so its parts are held back until all are known. */
function* withLength(tag: number, parts: Iterable<Uint8Array>): Generator<Uint8Array> {
  const held: Uint8Array[] = [];
  for (const part of parts) {
    if (part.length > 0) held.push(part);
    yield noBytes;
  }
  const length = held.reduce((sum, part) => sum + part.length, 0);
  yield protobuf.Writer.create().uint32(tag).uint32(length).finish();
  yield* held;
}

/** Parses a schema, and returns a function that looks up the codec of a message. */
export function parseCodecs(schema: string): <Message>(name: string) => Codec<Message> {
  const root = protobuf.parse(schema, { keepCase: true }).root.resolveAll();
  const known = new Map<Type, MessageCodec>();
  return <Message>(name: string): Codec<Message> => {
    const type = root.lookupType(name);
    const codec = new MessageCodec(type, known);
    return {
      type,
      encode: (message) => codec.write(protobuf.Writer.create(), message as Fields).finish(),
      encodeParts: (message) => codec.writeParts(message as Fields),
      decode(bytes) {
        try {
          return codec.read(protobuf.Reader.create(asBuffer(bytes)), bytes.length, 0) as Message;
        } catch (error) {
          throw new EtcdError(13, `grpc: error unmarshalling ${name}: ${messageOf(error)}`);
        }
      },
    };
  };
}

/** Returns a view of the same memory. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
