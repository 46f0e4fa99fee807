import { isUtf8 } from "node:buffer";
import { readVarint, varintEnd } from "@quorate/varint";
import { bytesType, doubleType, shortTextLength, varintType, viewOf } from "./wire-format.ts";
import { brandError } from "@quorate/primitives";

/** The error that a {@link WireReader} throws for a malformed or truncated message. */
export class DecodeError extends Error {
  static {
    brandError(this, "@quorate/protos.DecodeError");
  }

  constructor(message: string) {
    super(message);
    this.name = "DecodeError";
  }
}

/**
 * The limit on the elements of all repeated fields and maps in one request. A two-byte element decodes to a much larger
 * object, so a limit in bytes does not protect the heap. The widest valid request is an effect poll with 2,000.
 */
const requestElementsMax = 4_096;

const fieldNumberMax = 2 ** 29 - 1;
const nestingMax = 32;
/** No message here has a group, but a parser must be able to skip one as an unknown field. */
const startGroupType = 3;
const endGroupType = 4;

/**
 * Reads the protobuf wire format field by field. Call `next` until it returns 0, and after each call use the method for
 * the field's type, or `skip`. Throws {@link DecodeError} on malformed input.
 */
export class WireReader {
  readonly #buffer: Buffer;
  readonly #view: DataView;
  #position = 0;
  /** The end of the current message. */
  #end: number;
  #depth = 0;
  #field = 0;
  #fieldName: string | undefined;
  #wireType = 0;
  /** The offset of the current field's tag. */
  #fieldStart = 0;
  #isRequest = false;
  #elements = 0;

  /** Creates a reader for `buffer` from the offset `start`, without copying it. */
  constructor(buffer: Buffer, start = 0) {
    this.#position = start;
    this.#buffer = buffer;
    this.#view = viewOf(buffer);
    this.#end = buffer.length;
  }

  /** The offset of the next unread byte. */
  get position(): number {
    return this.#position;
  }

  /** Limits what is read from here on, until the next call, to the elements of one request. */
  beginRequest(): this {
    this.#isRequest = true;
    this.#elements = 0;
    return this;
  }

  /** Call this before reading an element of a repeated field or a map. Throws if a request has too many. */
  countElement(): void {
    if (this.#isRequest && ++this.#elements > requestElementsMax)
      throw this.#decodeError(`exceeds the limit of ${requestElementsMax} repeated elements per request`);
  }

  /** Advances to the next field and returns its number, or 0 at the end of the message. */
  next(): number {
    if (this.#position >= this.#end) return 0;
    this.#fieldStart = this.#position;
    this.#fieldName = "a field tag";
    const tag = this.#varint();
    const field = Math.floor(tag / 8);
    if (field < 1 || field > fieldNumberMax) throw this.#decodeError(`has the invalid field number ${field}`);
    this.#field = field;
    this.#fieldName = undefined;
    this.#wireType = tag % 8;
    return field;
  }

  /** Makes errors refer to the current field by this name instead of its number. */
  nameField(name: string): void {
    this.#fieldName = name;
  }

  /** Reads a varint up to 2^53 - 1. Rejects a larger one instead of rounding it. */
  varint(): number {
    this.#expectWireType(varintType);
    return this.#varint();
  }

  /** Reads a uint32. Rejects a larger value instead of truncating it. */
  uint32(): number {
    const value = this.varint();
    if (value > 2 ** 32 - 1) throw this.#decodeError("is a number above 2^32 - 1");
    return value;
  }

  /** Reads a uint64 as a decimal string. */
  uint64(): string {
    this.#expectWireType(varintType);
    const start = this.#position;
    this.skip();
    const safe = readVarint(this.#buffer, start, this.#position);
    if (safe >= 0) return String(safe);
    let value = 0n;
    for (let index = this.#position - 1; index >= start; index--) {
      value = (value << 7n) | BigInt((this.#buffer[index] ?? 0) & 0x7f);
    }
    return BigInt.asUintN(64, value).toString();
  }

  /** Reads a bool. Any non-zero 64-bit varint is true. */
  bool(): boolean {
    this.#expectWireType(varintType);
    const start = this.#position;
    this.skip();
    const first = this.#buffer[start] ?? 0;
    if (first < 0x80) return first !== 0;
    this.#position = start;
    return this.uint64() !== "0";
  }

  /** Reads a double, which can be NaN or infinite. */
  double(): number {
    this.#expectWireType(doubleType);
    const position = this.#advance(8);
    return this.#view.getFloat64(position, true);
  }

  /** Reads a string. Rejects invalid UTF-8. */
  text(): string {
    this.#expectWireType(bytesType);
    const length = this.#varint();
    const start = this.#advance(length);
    const buffer = this.#buffer;
    const end = start + length;
    if (length > shortTextLength || !isAscii(buffer, start, end)) {
      if (!isUtf8(buffer.subarray(start, end))) throw this.#decodeError("is not valid UTF-8");
      return buffer.toString("utf8", start, end);
    }
    return buffer.toString("latin1", start, end);
  }

  /** Reads a bytes field as a view of the input. Copy it before retaining it. */
  bytes(): Buffer {
    this.#expectWireType(bytesType);
    const length = this.#varint();
    const start = this.#advance(length);
    return this.#buffer.subarray(start, start + length);
  }

  /** Enters the nested message in the current field. Pass the result to {@link leave} once `next` has returned 0. */
  enter(): number {
    this.#expectWireType(bytesType);
    const length = this.#varint();
    const start = this.#advance(length);
    if (++this.#depth > nestingMax) throw this.#decodeError(`is nested deeper than ${nestingMax} levels`);
    const outer = this.#end;
    this.#position = start;
    this.#end = start + length;
    return outer;
  }

  /** Returns from a nested message to the enclosing one. `outer` is the result of {@link enter}. */
  leave(outer: number): void {
    this.#position = this.#end;
    this.#end = outer;
    this.#depth--;
  }

  /**
   * Reads the current field of a repeated number, whether it is packed or not, by calling `read` once for each element.
   * `read` must use the method for `type`: `double`, or any of those for varints.
   */
  repeated(type: "varint" | "double", read: () => void): void {
    if (this.#wireType !== bytesType) return read();
    const outer = this.enter();
    this.#wireType = type === "double" ? doubleType : varintType;
    while (this.#position < this.#end) read();
    this.leave(outer);
  }

  /** Skips the current field, checking only that it is complete. */
  skip(): void {
    switch (this.#wireType) {
      case 0: {
        const end = varintEnd(this.#buffer, this.#position, this.#end);
        if (end < 0) throw this.#decodeError("is an unterminated varint");
        this.#position = end;
        return;
      }
      case 1:
        this.#advance(8);
        return;
      case 2:
        this.#advance(this.#varint());
        return;
      case startGroupType:
        return this.#skipGroup();
      case endGroupType:
        throw this.#decodeError("ends a group that was not started");
      case 5:
        this.#advance(4);
        return;
      default:
        throw this.#decodeError(`has the unsupported wire type ${this.#wireType}`);
    }
  }

  /** Skips the current field and returns a view of it, including its tag; see {@link WireWriter.fields}. */
  whole(): Buffer {
    const start = this.#fieldStart;
    this.skip();
    return this.#buffer.subarray(start, this.#position);
  }

  #skipGroup(): void {
    const group = this.#field;
    if (++this.#depth > nestingMax) throw this.#decodeError(`is nested deeper than ${nestingMax} levels`);
    while (this.next() !== 0) {
      if (this.#wireType === endGroupType && this.#field === group) return void this.#depth--;
      this.skip();
    }
    this.#field = group;
    throw this.#decodeError("is an unterminated group");
  }

  #expectWireType(wireType: number): void {
    if (this.#wireType !== wireType) throw this.#decodeError(`has wire type ${this.#wireType}, expected ${wireType}`);
  }

  /** Advances by `length` bytes and returns their start offset. */
  #advance(length: number): number {
    const start = this.#position;
    if (length > this.#end - start) throw this.#decodeError("ends beyond its message");
    this.#position = start + length;
    return start;
  }

  #varint(): number {
    const buffer = this.#buffer;
    const end = this.#end;
    const position = this.#position;
    if (position < end) {
      const first = buffer[position] ?? 0;
      if (first < 0x80) {
        this.#position = position + 1;
        return first;
      }
    }
    const value = readVarint(buffer, position, end);
    if (value < 0) throw this.#decodeError(value === -1 ? "is an unterminated varint" : "is a number above 2^53 - 1");
    let next = position + 1;
    while ((buffer[next++] ?? 0) >= 0x80);
    this.#position = next;
    return value;
  }

  #decodeError(what: string): DecodeError {
    return new DecodeError(`${this.#fieldName ?? `field ${this.#field}`} ${what} (at offset ${this.#position})`);
  }
}

function isAscii(bytes: Uint8Array, start: number, end: number): boolean {
  for (let index = start; index < end; index++) if ((bytes[index] ?? 0x80) >= 0x80) return false;
  return true;
}
