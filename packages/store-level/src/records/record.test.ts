import { crc32 } from "node:zlib";
import { type Register, newestLevel } from "@quorate/synod/store";
import { varintLength, writeVarint } from "@quorate/varint";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ByteReader, DecodeError } from "./bytes.ts";
import {
  decodeFormat,
  encodeFormat,
  formatKey,
  kinds,
  RecordCodec,
  batchRecordKey,
  encodeTextKey,
  decodeTextKey,
  UnknownVersion,
} from "./record.ts";

const codec = new RecordCodec(Buffer.alloc(16, 1));
const key = encodeTextKey(kinds.register, "key");
const ballots = fc.record({
  epoch: fc.maxSafeNat(),
  counter: fc.maxSafeNat(),
  proposer: fc.string({ unit: "binary", maxLength: 20 }).map((text) => text as Register["promised"]["proposer"]),
});
const registers: fc.Arbitrary<Register> = fc.record({
  promised: ballots,
  accepted: ballots,
  value: fc.option(fc.uint8Array({ maxLength: 200 }), { nil: undefined }),
});

describe("a register record", () => {
  it("round-trips with any ballots and value", async () => {
    await fc.assert(
      fc.property(registers, (register) => {
        expect(codec.decodeRegister("key", codec.encodeRegister(key, register))).toEqual(register);
      }),
    );
  });

  it("does not take the proposer of the previous record if its own is similar", () => {
    for (const proposer of ["ab", "ab", "a", "ab", "ac", "", "é"] as Register["promised"]["proposer"][]) {
      const ballot = { epoch: 1, counter: 1, proposer };
      const register = { promised: ballot, accepted: ballot, value: Uint8Array.of(1) };
      expect(codec.decodeRegister("key", codec.encodeRegister(key, register))).toEqual(register);
    }
  });

  it("fails verification if any byte is changed, or if it is truncated or extended", () => {
    const ballot = { epoch: 3, counter: 300, proposer: "p" as Register["promised"]["proposer"] };
    const record = codec.encodeRegister(key, { promised: ballot, accepted: ballot, value: Uint8Array.of(1, 2, 3) });
    for (let at = 0; at < record.length; at++) {
      for (const mask of [1, 16, 255]) {
        const damaged = Buffer.from(record);
        damaged[at] = (damaged[at] ?? 0) ^ mask;
        expect(() => codec.decodeRegister("key", damaged), `byte ${at}`).toThrow(DecodeError);
      }
      expect(() => codec.decodeRegister("key", record.subarray(0, at)), `cut at ${at}`).toThrow(DecodeError);
    }
    expect(() => codec.decodeRegister("key", Buffer.concat([record, Buffer.of(0)]))).toThrow(DecodeError);
  });

  it("fails verification under another key, another record kind or another store", () => {
    const ballot = { epoch: 1, counter: 1, proposer: "p" as Register["promised"]["proposer"] };
    const record = codec.encodeRegister(key, { promised: ballot, accepted: ballot, value: undefined });
    expect(() => codec.decodeRegister("kez", record)).toThrow("checksum");
    expect(() => codec.decodeMeta(encodeTextKey(kinds.meta, "key"), record)).toThrow("checksum");
    expect(() => new RecordCodec(Buffer.alloc(16, 2)).decodeRegister("key", record)).toThrow("checksum");
  });

  it("has at most 57 bytes of overhead with typical ballots", () => {
    const proposer = "0123456789abcdef" as Register["promised"]["proposer"];
    const accepted = { epoch: 7, counter: 1_000_000, proposer };
    const record = codec.encodeRegister(key, {
      promised: { ...accepted, counter: 1_000_001 },
      accepted,
      value: undefined,
    });
    expect(record.length).toBeLessThanOrEqual(57);
  });
});

describe("record encoding", () => {
  it("round-trips metadata and batch records, and verifies their checksums", () => {
    const metaKey = encodeTextKey(kinds.meta, "identity");
    const meta = codec.encodeMeta(metaKey, Uint8Array.of(1, 2));
    expect(codec.decodeMeta(metaKey, meta)).toEqual(Uint8Array.of(1, 2));
    const ring = { sequence: 2 ** 50, registers: 12, counter: Number.MAX_SAFE_INTEGER };
    const ringRecord = codec.encodeBatchRecord(ring);
    expect(codec.decodeBatchRecord(batchRecordKey(ring.sequence), ringRecord)).toEqual(ring);
    expect(() => codec.decodeBatchRecord(batchRecordKey(ring.sequence + 1), ringRecord)).toThrow(DecodeError);
    expect(() => codec.decodeMeta(metaKey, Buffer.from(meta).fill(9, 1, 2))).toThrow(DecodeError);
  });

  it("distinguishes a format record of a later version from a corrupt one", () => {
    const format = { binding: Buffer.alloc(16, 3), erasing: false, level: 1 };
    const record = encodeFormat(format);
    expect(decodeFormat(record)).toEqual(format);
    const later = Buffer.from(record);
    later[0] = 3;
    expect(() => decodeFormat(later)).toThrow(DecodeError);
    expect(() => decodeFormat(withValidChecksum(later))).toThrow(UnknownVersion);
  });

  it("stores a format level above 1 in a record version of its own", () => {
    const format = { binding: Buffer.alloc(16, 3), erasing: false, level: newestLevel };
    const record = encodeFormat(format);
    expect(decodeFormat(record)).toEqual(format);
    expect(record[0]).toBe(2);
    expect(encodeFormat({ ...format, level: 1 })[0]).toBe(1);
    const later = encodeFormat({ ...format, level: newestLevel + 1 });
    expect(() => decodeFormat(later)).toThrow(`format level ${newestLevel + 1}, but this release supports`);
  });

  it("encodes keys as a kind byte followed by UTF-8, and rejects unpaired surrogates", () => {
    expect(decodeTextKey(encodeTextKey(kinds.register, "\ufeffé\u{1f600}\u0000"))).toBe("\ufeffé\u{1f600}\u0000");
    expect(() => encodeTextKey(kinds.register, "\ud800")).toThrow(TypeError);
  });
});

describe("varints", () => {
  it("round-trip up to 2^53 - 1, with the length that varintLength predicts", async () => {
    await fc.assert(
      fc.property(fc.maxSafeNat(), (value) => {
        const bytes = Buffer.alloc(8);
        const end = writeVarint(bytes, value, 0);
        expect(end).toBe(varintLength(value));
        expect(new ByteReader(bytes, 0, end).varint()).toBe(value);
      }),
    );
  });

  it.each([
    ["not in its shortest form", [0x80, 0x00]],
    ["above 2^53", [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x1f]],
    ["truncated", [0x80]],
  ])("are rejected if %s", (_what, bytes) => {
    expect(() => new ByteReader(Buffer.from(bytes)).varint()).toThrow(DecodeError);
  });
});

/** Recomputes the checksum of a modified format record. */
function withValidChecksum(record: Buffer): Buffer {
  const content = record.subarray(0, record.length - 4);
  record.writeUInt32LE(crc32(Buffer.concat([formatKey, content])), content.length);
  return record;
}
