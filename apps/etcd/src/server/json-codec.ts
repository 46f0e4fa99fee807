import { messageOf } from "@quorate/primitives";
import protobuf, { type Field, type Type } from "protobufjs";
import { type Part, asBuffer } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";

type Fields = Record<string, unknown>;

/** Converts a JSON request to protobuf. Like etcd, it ignores unknown fields and also accepts names in camel case. */
export function fromJson(type: Type, text: string): Uint8Array {
  try {
    return type.encode(readMessage(type, JSON.parse(text, keepLargeIntegers))).finish();
  } catch (error) {
    throw new EtcdError(3, messageOf(error));
  }
}

/** Converts a protobuf response to JSON, in which 64-bit integers are strings and default values are omitted. */
export function toJson(type: Type, message: Uint8Array): string {
  return JSON.stringify(encodeBytes(type.toObject(type.decode(message), { longs: String, enums: String })));
}

/** Converts the parts of one message to the result of {@link toJson}, after its opening brace. */
export class JsonPartConverter {
  /** The last field of each message that has not ended. */
  readonly #lastFields: (Field | undefined)[] = [undefined];

  convert(part: Part): string {
    const previous = this.#lastFields.pop();
    const closing = previous?.repeated === true ? "]" : "";
    if (part.kind === "end") return `${closing}}`;
    const { field, bytes } = part;
    const opening = `"${field.name}":${field.repeated ? "[" : ""}`;
    const prefix = field === previous ? "," : previous === undefined ? opening : `${closing},${opening}`;
    this.#lastFields.push(field);
    if (part.kind === "values")
      return prefix + toJson(field.parent as Type, bytes).slice(1 + opening.length, field.repeated ? -2 : -1);
    this.#lastFields.push(undefined);
    return `${prefix}{`;
  }
}

/** Replaces byte fields with base64. The encoder of protobufjs is in JavaScript, and takes seconds for a large range. */
function encodeBytes(message: Fields): Fields {
  for (const [name, value] of Object.entries(message)) {
    if (value instanceof Uint8Array) message[name] = asBuffer(value).toString("base64");
    else if (typeof value === "object") encodeBytes(value as Fields);
  }
  return message;
}

/** Python clients send lease IDs as numbers, which a double would round. */
function keepLargeIntegers(_key: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === "number" && !Number.isSafeInteger(value) ? context?.source : value;
}

function readMessage(type: Type, json: unknown): Fields {
  if (typeof json !== "object" || json === null || Array.isArray(json)) throw mismatch(type, "an object", json);
  const message: Fields = {};
  for (const field of type.fieldsArray) {
    const value = (json as Fields)[protobuf.util.camelCase(field.name)] ?? (json as Fields)[field.name];
    if (value === undefined || value === null) continue;
    if (field.repeated && !Array.isArray(value)) throw mismatch(field, "an array", value);
    message[field.name] = field.repeated
      ? (value as unknown[]).map((item) => readValue(field, item))
      : readValue(field, value);
  }
  return message;
}

function readValue(field: Field, value: unknown): unknown {
  const { type, resolvedType } = field;
  if (resolvedType instanceof protobuf.Type) return readMessage(resolvedType, value);
  if (resolvedType instanceof protobuf.Enum) {
    const { values } = resolvedType;
    if (typeof value === "number" && value === (value | 0)) return value;
    if (typeof value === "string" && Object.hasOwn(values, value)) return values[value];
    throw mismatch(field, `one of ${Object.keys(values).join(", ")}`, value);
  }
  if (type === "bytes") return readBytes(field, value);
  if (field.long) return readInteger(field, value);
  if (typeof value === (type === "bool" ? "boolean" : type)) return value;
  throw mismatch(field, `a ${type}`, value);
}

function readBytes(field: Field, value: unknown): Buffer {
  if (Array.isArray(value) && value.every((byte) => byte === (byte & 0xff))) return Buffer.from(value);
  if (typeof value === "string") {
    const bytes = Buffer.from(value, "base64");
    // Encoding it again recognizes the usual form several times faster than the pattern does.
    if (bytes.toString("base64") === value || isBase64(value)) return bytes;
  }
  throw mismatch(field, "base64", value);
}

function isBase64(value: string): boolean {
  // The `base64` command wraps its output.
  const text = value.replaceAll(/[\r\n]/g, "");
  return /^[\w+/-]*={0,2}$/.test(text) && (text.endsWith("=") ? text.length % 4 === 0 : text.length % 4 !== 1);
}

function readInteger(field: Field, value: unknown): protobuf.Long {
  const unsigned = field.type === "uint64";
  if ((typeof value === "string" || typeof value === "number") && /^-?\d{1,20}$/.test(String(value))) {
    const integer = BigInt(value);
    if (integer === (unsigned ? BigInt.asUintN(64, integer) : BigInt.asIntN(64, integer))) {
      return { low: Number(BigInt.asIntN(32, integer)), high: Number(BigInt.asIntN(32, integer >> 32n)), unsigned };
    }
  }
  throw mismatch(field, `of type ${field.type}`, value);
}

function mismatch({ name }: Field | Type, expected: string, value: unknown): Error {
  return new Error(`${name} must be ${expected}, got ${JSON.stringify(value).slice(0, 64)}`);
}
