import { messageOf } from "@quorate/primitives";
import { varintLength } from "@quorate/varint";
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
  /** Like `encode`, but a large message is not copied: its parts are encoded as they are read. */
  readonly encodeLazily: (message: Sparse<Message>) => Uint8Array | LargeMessage;
  /** Fills in default values, and throws an `EtcdError` for malformed input. Byte fields are views of the input. */
  readonly decode: (bytes: Uint8Array) => Message;
  /**
   * Like `decode`, but fails as soon as the repeated fields, at any depth, exceed `elementsMax` elements in total. It
   * reports their memory so far to `reserve`, which may throw an `EtcdError`.
   */
  readonly decodeRequest: (bytes: Uint8Array, elementsMax: number, reserve?: (bytes: number) => void) => Message;
}

/** A message that is encoded in parts, because a copy would take too much time and memory. */
export interface LargeMessage {
  readonly byteLength: number;
  /** The memory that the message can keep in use until its last part is read. */
  readonly costBytes: number;
  /** Their bytes add up to the encoded message. The last part ends it. */
  readonly parts: Iterable<Part>;
}

/** Some values of one field, the start of a message in that field, or the end of the current message. */
export type Part = { readonly bytes: Uint8Array; readonly costBytes: number } & (
  | { readonly kind: "values" | "start"; readonly field: Field }
  | { readonly kind: "end" }
);

/** A part ends with the value that reaches this cost. */
export const partCostBytes: number = 2 ** 20;
/** An item of a list takes about as much time and memory as this many bytes. */
const itemCostBytes = 256;

/** Collects the results of measuring a message. */
interface Measurement {
  items: number;
  /** The sizes of the messages that can be split, so that each is measured once, however deeply it is nested. */
  readonly sizes: Map<Fields, number>;
}

type Fields = Record<string, unknown>;

interface ValueCodec {
  readonly wireType: number;
  readonly zero: unknown;
  readonly message?: MessageCodec;
  read(reader: Reader, depth: number): unknown;
  write(writer: Writer, value: never): unknown;
  /** The number of bytes that `write` adds. */
  size(value: never, measurement: Measurement): number;
}

interface FieldCodec extends ValueCodec {
  readonly reflected: Field;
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
/** The elements of the message that is being decoded. Decoding is synchronous, so all codecs share the count. */
const elements: { count: number; max: number; reserve?: ((bytes: number) => void) | undefined } = { count: 0, max: 0 };
/** The memory of a decoded operation and of its result, which is reserved for several at a time. */
const [elementBytes, elementsPerReservation] = [1_024, 16];

/** A two-byte element decodes to a much larger object, so a limit in bytes does not protect the heap. */
function readElement(field: FieldCodec, reader: Reader, depth: number): unknown {
  if (++elements.count > elements.max)
    throw new EtcdError(3, `a request must have at most ${elements.max} operations and other repeated elements`);
  if (elements.count % elementsPerReservation === 0) elements.reserve?.(elements.count * elementBytes);
  return field.read(reader, depth);
}

/** A negative number is extended to 64 bits. */
const signedVarintLength = (value: number): number => (value < 0 ? 10 : varintLength(value));

const withLength = (bytes: number): number => varintLength(bytes) + bytes;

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
    size: (id: bigint) => Math.ceil(BigInt.asUintN(64, id).toString(2).length / 7),
  };
}

const integer: ValueCodec = {
  wireType: varint,
  zero: 0,
  read: readNumber,
  write: (to, value) => to.int64(value),
  size: signedVarintLength,
};
const scalars: Record<string, ValueCodec> = {
  bool: {
    wireType: varint,
    zero: false,
    read: (from) => from.bool(),
    write: (to, value) => to.bool(value),
    size: () => 1,
  },
  bytes: {
    wireType: delimited,
    zero: noBytes,
    read: (from) => from.bytes(),
    write: (to, value) => to.bytes(value),
    size: (value: Uint8Array) => withLength(value.length),
  },
  string: {
    wireType: delimited,
    zero: "",
    read: (from) => from.string(),
    write: (to, value) => to.string(value),
    size: (value) => withLength(Buffer.byteLength(value)),
  },
};

/** Whether a field that is not repeated is encoded. Default values are omitted. */
function isPresent({ oneof, zero }: FieldCodec, value: unknown): boolean {
  return oneof !== undefined || (zero === noBytes ? (value as Uint8Array).length > 0 : value !== zero);
}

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
    size: (message, measurement) => withLength(codec.measure(message, measurement)),
  };
}

class MessageCodec {
  readonly #fields = new Map<number, FieldCodec>();
  readonly #defaults: Fields;
  /** Whether it has fields that are messages. Any other message is small, unless it is a whole response. */
  readonly #isSplittable: boolean;

  constructor(type: Type, known: Map<Type, MessageCodec>) {
    known.set(type, this);
    for (const field of type.fieldsArray) {
      const value = valueCodec(field, known);
      const [name, oneof] = [propertyName(field.name), field.partOf?.oneof.map(propertyName)];
      this.#fields.set(field.id, {
        ...value,
        reflected: field,
        name,
        oneof,
        tag: field.id * 8 + value.wireType,
        repeated: field.repeated,
      });
    }
    this.#isSplittable = [...this.#fields.values()].some((field) => field.message !== undefined);
    const plain = [...this.#fields.values()].filter(({ oneof }) => oneof === undefined);
    this.#defaults = Object.fromEntries(plain.map(({ name, repeated, zero }) => [name, repeated ? noItems : zero]));
  }

  write(writer: Writer, message: Fields): Writer {
    for (const field of this.#fields.values()) {
      const value = message[field.name];
      if (value === undefined) continue;
      if (field.repeated) for (const item of value as never[]) field.write(writer.uint32(field.tag), item);
      else if (isPresent(field, value)) field.write(writer.uint32(field.tag), value as never);
    }
    return writer;
  }

  /** Returns the size of the encoded message. */
  measure(message: Fields, measurement: Measurement): number {
    let bytes = 0;
    for (const field of this.#fields.values()) {
      const value = message[field.name];
      if (value === undefined) continue;
      if (field.repeated) {
        measurement.items += (value as never[]).length;
        for (const item of value as never[]) bytes += varintLength(field.tag) + field.size(item, measurement);
      } else if (isPresent(field, value)) bytes += varintLength(field.tag) + field.size(value as never, measurement);
    }
    if (this.#isSplittable) measurement.sizes.set(message, bytes);
    return bytes;
  }

  *writeParts(message: Fields, measurement: Measurement): Generator<Part> {
    for (const field of this.#fields.values()) {
      const value = message[field.name];
      if (value === undefined || !(field.repeated || isPresent(field, value))) continue;
      const [items, codec] = [(field.repeated ? value : [value]) as never[], field.message];
      if (codec === undefined || !codec.#isSplittable) {
        yield* writeValues(field, items);
        continue;
      }
      for (const item of items) {
        const size = measurement.sizes.get(item) as number;
        const bytes = protobuf.Writer.create().uint32(field.tag).uint32(size).finish();
        yield { kind: "start", field: field.reflected, bytes, costBytes: itemCostBytes };
        yield* codec.writeParts(item, measurement);
      }
    }
    yield { kind: "end", bytes: noBytes, costBytes: 0 };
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
        if (tag === field.tag) items.push(readElement(field, reader, depth));
        else
          for (const packed = protobuf.Reader.create(reader.bytes()); packed.pos < packed.len;)
            items.push(readElement(field, packed, depth));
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

function* writeValues(field: FieldCodec, items: readonly never[]): Generator<Part> {
  const unused = { items: 0, sizes: new Map() };
  for (let next = 0; next < items.length;) {
    const writer = protobuf.Writer.create();
    let costBytes = 0;
    while (next < items.length && costBytes < partCostBytes) {
      const item = items[next++] as never;
      field.write(writer.uint32(field.tag), item);
      costBytes += itemCostBytes + field.size(item, unused);
    }
    yield { kind: "values", field: field.reflected, bytes: writer.finish(), costBytes };
  }
}

/** Parses a schema, and returns a function that looks up the codec of a message. */
export function parseCodecs(schema: string): <Message>(name: string) => Codec<Message> {
  const root = protobuf.parse(schema, { keepCase: true }).root.resolveAll();
  const known = new Map<Type, MessageCodec>();
  return <Message>(name: string): Codec<Message> => {
    const type = root.lookupType(name);
    const codec = new MessageCodec(type, known);
    const encode = (message: unknown) => codec.write(protobuf.Writer.create(), message as Fields).finish();
    const decodeRequest: Codec<Message>["decodeRequest"] = (bytes, elementsMax, reserve) => {
      elements.count = 0;
      elements.max = elementsMax;
      elements.reserve = reserve;
      try {
        return codec.read(protobuf.Reader.create(asBuffer(bytes)), bytes.length, 0) as Message;
      } catch (error) {
        if (error instanceof EtcdError) throw error;
        throw new EtcdError(13, `grpc: error unmarshalling ${name}: ${messageOf(error)}`);
      }
    };
    return {
      type,
      encode,
      encodeLazily(message) {
        const measurement = { items: 0, sizes: new Map() };
        const byteLength = codec.measure(message as Fields, measurement);
        const costBytes = byteLength + itemCostBytes * measurement.items;
        if (costBytes <= partCostBytes) return encode(message);
        return { byteLength, costBytes, parts: codec.writeParts(message as Fields, measurement) };
      },
      decode: (bytes) => decodeRequest(bytes, Number.POSITIVE_INFINITY),
      decodeRequest,
    };
  };
}

/** Returns a view of the same memory. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
