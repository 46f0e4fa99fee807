import { crc32 } from "node:zlib";
import type { Ballot } from "@quorate/synod";
import { type Register, newestLevel } from "@quorate/synod/store";
import { readShortestVarint, varintLength, writeVarint } from "@quorate/varint";
import type { KeyDecoder } from "../leveldb/database.ts";
import { ByteReader, DecodeError } from "./bytes.ts";

/**
 * The on-disk format. A LevelDB key is a kind byte followed by the name. A record is the format version, the content,
 * and a CRC-32 of the store's binding ID, the LevelDB key and the preceding bytes. A record from another key or store
 * therefore fails verification like a corrupt one (R19).
 */
export const kinds = {
  /** No UTF-8 text begins with these bytes, so another program's text keys cannot be mistaken for ours. */
  format: 0xb0,
  ring: 0xb1,
  meta: 0xb2,
  register: 0xb3,
  index: 0xb4,
} as const;

/** The number of recent batches whose sequence numbers are kept, to detect a dropped batch on open (R19). */
export const ringSize = 64;

/** The length of the random id that is mixed into a store's checksums to tie its records to it. */
export const bindingBytes = 16;

const version = 1;
/**
 * The version of a format record that includes the format level. A reader that does not know format
 * levels rejects it, and therefore the entire store (R26).
 */
const leveledVersion = 2;
const checksumBytes = 4;
const hasValue = 1;
const sameProposer = 2;

/** Thrown for a record that has a valid checksum but an unknown version. */
export class UnknownVersion extends Error {
  override readonly name = "UnknownVersion";
}

/** The record of one write batch. The most recent ones are kept in a ring of fixed size. */
export interface RingRecord {
  readonly sequence: number;
  readonly registers: number;
  readonly counter: number;
}

/**
 * The record that identifies a store. While `erasing` is set, all other records are being deleted. A release rejects a
 * `level` that it does not support.
 */
export interface FormatRecord {
  readonly binding: Buffer;
  readonly erasing: boolean;
  readonly level: number;
}

/** The LevelDB key of the format record. */
export const formatKey: Buffer = Buffer.of(kinds.format);

/**
 * The digest of the store after a batch (R52). Each batch rewrites it. In old data it may be absent, or
 * belong to an earlier batch.
 */
export interface DigestRecord {
  readonly sequence: number;
  readonly sum: number;
}

/** The LevelDB key of the digest record. */
export const digestKey: Buffer = Buffer.of(kinds.format, 0);

/** Returns the LevelDB key of the ring buffer slot that records the batch with this sequence number. */
export function batchRecordKey(sequence: number): Buffer {
  return Buffer.of(kinds.ring, sequence % ringSize);
}

/** The LevelDB key of a register or a meta record. Throws a TypeError for text that has no UTF-8 form. */
export function encodeTextKey(kind: number, text: string): Buffer {
  const ascii = allocateAscii(text, 0);
  if (ascii !== undefined) {
    ascii[0] = kind;
    return ascii;
  }
  if (!text.isWellFormed()) {
    throw new TypeError(`key must be well-formed Unicode, but ${JSON.stringify(text)} has an unpaired surrogate`);
  }
  const key = Buffer.allocUnsafe(1 + Buffer.byteLength(text));
  key[0] = kind;
  key.write(text, 1);
  return key;
}

/** Up to this length, a loop copies a text faster than the calls that measure and encode it. */
const shortTextMax = 96;

/** Returns a short ASCII text after one unset byte and before `trailingBytes`. Undefined for any other text. */
function allocateAscii(text: string, trailingBytes: number): Buffer | undefined {
  if (text.length > shortTextMax) return undefined;
  const bytes = Buffer.allocUnsafe(1 + text.length + trailingBytes);
  let bits = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    bits |= code;
    bytes[1 + at] = code;
  }
  return bits < 0x80 ? bytes : undefined;
}

/** The register key or meta name in a LevelDB key, whose record has been checked. */
export function decodeTextKey(key: Buffer): string {
  return key.toString("utf8", 1);
}

/**
 * Decodes keys as strings, at half the cost of buffers. The kind byte is invalid UTF-8, so it
 * decodes as one replacement character.
 */
export const keysAsText: KeyDecoder<string> = {
  name: "quorate-key",
  format: "utf8",
  encode: (key) => key,
  decode: (key: string) => key.slice(1),
};

/** Encodes the digest record. The tables are checked before the binding id is known, so its checksum omits that id. */
export function encodeDigest({ sequence, sum }: DigestRecord): Buffer {
  const record = allocateRecord(varintLength(sequence) + 4);
  record.writeInt32LE(sum, writeVarint(record, sequence, 1));
  return writeChecksum(digestKey, record, 0);
}

/** Decodes the digest record. Throws DecodeError or {@link UnknownVersion}. */
export function decodeDigest(record: Buffer): DigestRecord {
  const reader = verifyChecksum(record, crc32(digestKey));
  const digest = { sequence: reader.varint(), sum: reader.take(4).readInt32LE() };
  reader.assertEnd();
  return digest;
}

/** Returns the sequence number in a batch record without verifying it, or a negative number if there is none. */
export function sequenceInBatchRecord(record: Buffer): number {
  return readShortestVarint(record, 1, record.length);
}

/** Encodes the format record. It contains the binding id, so its own checksum does not depend on that id. */
export function encodeFormat({ binding, erasing, level }: FormatRecord): Buffer {
  const isLeveled = level > 1;
  const record = allocateRecord(1 + bindingBytes + (isLeveled ? varintLength(level) : 0));
  record[1] = erasing ? 1 : 0;
  binding.copy(record, 2);
  if (isLeveled) {
    record[0] = leveledVersion;
    writeVarint(record, level, 2 + bindingBytes);
  }
  return writeChecksum(formatKey, record, 0);
}

/** Decodes the format record. Throws DecodeError or {@link UnknownVersion}. */
export function decodeFormat(record: Buffer): FormatRecord {
  const isLeveled = record[0] === leveledVersion;
  const reader = verifyChecksum(record, crc32(formatKey), isLeveled ? leveledVersion : version);
  const state = reader.byte();
  if (state > 1) throw new DecodeError(`invalid state byte ${state} in the format record`);
  const binding = Buffer.from(reader.take(bindingBytes));
  const level = isLeveled ? reader.varint() : 1;
  reader.assertEnd();
  if (level > newestLevel) {
    throw new UnknownVersion(
      `the store uses format level ${level}, but this release supports levels up to ${newestLevel}`,
    );
  }
  return { binding, erasing: state === 1, level };
}

/** Encodes and decodes the records of one store; decoding throws DecodeError or {@link UnknownVersion}. */
export class RecordCodec {
  readonly binding: Buffer;
  readonly #seed: number;
  /** The checksum of the prefix that all registers share. */
  readonly #registerSeed: number;

  constructor(binding: Buffer) {
    this.binding = binding;
    this.#seed = crc32(binding);
    this.#registerSeed = crc32(Buffer.of(kinds.register), this.#seed);
  }

  encodeBatchRecord({ sequence, registers, counter }: RingRecord): Buffer {
    const record = allocateRecord(varintLength(sequence) + varintLength(registers) + varintLength(counter));
    writeVarint(record, counter, writeVarint(record, registers, writeVarint(record, sequence, 1)));
    return writeChecksum(batchRecordKey(sequence), record, this.#seed);
  }

  decodeBatchRecord(key: Buffer, record: Buffer): RingRecord {
    const reader = verifyChecksum(record, crc32(key, this.#seed));
    const ring = { sequence: reader.varint(), registers: reader.varint(), counter: reader.varint() };
    reader.assertEnd();
    return ring;
  }

  encodeMeta(key: Buffer, value: Uint8Array): Buffer {
    const record = allocateRecord(value.length);
    record.set(value, 1);
    return writeChecksum(key, record, this.#seed);
  }

  decodeMeta(key: Buffer, record: Buffer): Uint8Array {
    return verifyChecksum(record, crc32(key, this.#seed)).plainRest();
  }

  encodeIndexRecord(key: Buffer, value: string): Buffer {
    const record = allocateAscii(value, checksumBytes) ?? Buffer.from(`\0${value}${"\0".repeat(checksumBytes)}`);
    record[0] = version;
    return writeChecksum(key, record, this.#seed);
  }

  decodeIndexRecord(key: Buffer, record: Buffer): string {
    return verifyChecksum(record, crc32(key, this.#seed)).rest().toString("utf8");
  }

  encodeRegister(key: Buffer, { promised, accepted, value }: Register): Buffer {
    const isSame = promised.proposer === accepted.proposer;
    const valueBytes = value?.length ?? 0;
    const record = allocateRecord(1 + ballotLength(promised, false) + ballotLength(accepted, isSame) + valueBytes);
    record[1] = (value === undefined ? 0 : hasValue) | (isSame ? sameProposer : 0);
    const valueOffset = writeBallot(record, accepted, isSame, writeBallot(record, promised, false, 2));
    if (value !== undefined) record.set(value, valueOffset);
    return writeChecksum(key, record, this.#seed);
  }

  /** Takes the register's key as a string, because listings do not have the LevelDB key as bytes. */
  decodeRegister(name: string, record: Buffer): Register {
    const reader = verifyChecksum(record, crc32(name, this.#registerSeed));
    const flags = reader.byte();
    if (flags > (hasValue | sameProposer)) throw new DecodeError(`invalid record flags ${flags}`);
    const promised = readBallot(reader, undefined);
    const accepted = readBallot(reader, (flags & sameProposer) === 0 ? undefined : promised);
    const value = (flags & hasValue) === 0 ? undefined : reader.plainRest();
    reader.assertEnd();
    return { promised, accepted, value };
  }
}

function ballotLength({ epoch, counter, proposer }: Ballot, withoutProposer: boolean): number {
  const numbers = varintLength(epoch) + varintLength(counter);
  if (withoutProposer) return numbers;
  const bytes = bytesOfProposer(proposer).length;
  return numbers + varintLength(bytes) + bytes;
}

function writeBallot(record: Buffer, ballot: Ballot, withoutProposer: boolean, offset: number): number {
  const at = writeVarint(record, ballot.counter, writeVarint(record, ballot.epoch, offset));
  if (withoutProposer) return at;
  const proposer = bytesOfProposer(ballot.proposer);
  const proposerOffset = writeVarint(record, proposer.length, at);
  record.set(proposer, proposerOffset);
  return proposerOffset + proposer.length;
}

/** The proposer that was encoded last. Consecutive registers nearly always have the same one. */
let lastProposer = { text: "", bytes: Buffer.alloc(0) };

function bytesOfProposer(text: string): Buffer {
  if (text !== lastProposer.text) lastProposer = { text, bytes: Buffer.from(text) };
  return lastProposer.bytes;
}

function readBallot(reader: ByteReader, proposerOf: Ballot | undefined): Ballot {
  const epoch = reader.varint();
  const counter = reader.varint();
  const proposer = proposerOf?.proposer ?? (readProposer(reader) as Ballot["proposer"]);
  return { epoch, counter, proposer };
}

let lastDecoded: { readonly text: string; readonly bytes: Buffer } | undefined;

/** Reuses the previous string if possible. Otherwise each register of a page would keep a copy of its own. */
function readProposer(reader: ByteReader): string {
  const length = reader.varint();
  if (length !== lastDecoded?.bytes.length || !reader.skipIfNext(lastDecoded.bytes)) {
    const bytes = reader.take(length);
    lastDecoded = { text: bytes.toString("utf8"), bytes };
  }
  return lastDecoded.text;
}

/** Allocates a record with space for the leading version and the trailing checksum. */
function allocateRecord(contentBytes: number): Buffer {
  const record = Buffer.allocUnsafe(1 + contentBytes + checksumBytes);
  record[0] = version;
  return record;
}

function writeChecksum(key: Buffer, record: Buffer, seed: number): Buffer {
  const content = new Uint8Array(record.buffer, record.byteOffset, record.length - checksumBytes);
  record.writeUInt32LE(crc32(content, crc32(key, seed)), content.length);
  return record;
}

/** Verifies a record, starting from the checksum of its key, and returns a reader positioned after the version. */
function verifyChecksum(record: Buffer, keyChecksum: number, known: number = version): ByteReader {
  const contentBytes = record.length - checksumBytes;
  if (contentBytes < 1) throw new DecodeError(`the record is too short (${record.length} bytes)`);
  const checksum = crc32(new Uint8Array(record.buffer, record.byteOffset, contentBytes), keyChecksum);
  if (checksum !== record.readUInt32LE(contentBytes)) throw new DecodeError("checksum mismatch");
  if (record[0] !== known) throw new UnknownVersion(`expected format version ${known}, found ${record[0]}`);
  return new ByteReader(record, 1, contentBytes);
}
