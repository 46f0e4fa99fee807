import { describe, expect, it } from "vitest";
import { checksumOf } from "./checksum.ts";
import { FileDamage } from "./damage.ts";
import { readLogFile } from "./log-file.ts";
import { blockBytes, writeLog } from "./log-file.test-support.ts";
import { requireDefined } from "../level-store.test-support.ts";

describe("checksumOf", () => {
  it("returns the masked CRC-32C of a range", () => {
    // The published check value is 0xe3069283.
    expect(checksumOf(Buffer.from("..123456789."), 2, 11)).toBe(0xc78ab0e5);
  });
});

describe("readLogFile", () => {
  const payloads = [
    Buffer.alloc(100, 1),
    Buffer.alloc(70_000, 2),
    Buffer.alloc(0),
    Buffer.alloc(blockBytes - 30, 3),
    Buffer.alloc(50, 4),
  ];
  const { bytes, ends } = writeLog(payloads);

  it("returns all records, including those that span blocks", () => {
    expect(readLogFile("log", bytes)).toEqual({ name: "log", records: payloads, end: bytes.length, isTorn: false });
  });

  it("returns the complete records of a file that is truncated at any offset", () => {
    const lengths = Array.from({ length: 40 }, (_, index) => index * 3011).concat(
      ends,
      ends.map((end) => end - 1),
    );
    for (const length of lengths.filter((length) => length <= bytes.length)) {
      const whole = ends.filter((end) => end <= length).length;
      expect(readLogFile("log", bytes.subarray(0, length)).records).toEqual(payloads.slice(0, whole));
    }
  });

  it("rejects corruption in any record before the last", () => {
    const lastStart = requireDefined(ends.at(-2));
    for (let at = 0; at < lastStart; at += 2003) {
      const damaged = Buffer.from(bytes);
      damaged[at] = (damaged[at] ?? 0) ^ 32;
      let found: unknown;
      try {
        // Padding at the end of a block belongs to no record.
        found = readLogFile("log", damaged).records;
      } catch (error) {
        found = error;
      }
      if (!(found instanceof FileDamage)) expect(found, `byte ${at}`).toEqual(payloads);
    }
  });

  it("treats a corrupt or incomplete last record as a torn write", () => {
    const { bytes: log, ends: bounds } = writeLog([Buffer.alloc(100, 1), Buffer.alloc(100_000, 2)]);
    const first = requireDefined(bounds[0]);
    for (const at of [first + 6, first + 20, blockBytes + 6, blockBytes + 500, log.length - 1]) {
      const torn = Buffer.from(log);
      torn[at] = (torn[at] ?? 0) ^ 64;
      expect(readLogFile("log", torn)).toMatchObject({ records: [Buffer.alloc(100, 1)], end: first, isTorn: true });
    }
    const zeroed = Buffer.from(log).fill(0, first, blockBytes);
    expect(readLogFile("log", zeroed)).toMatchObject({ records: [Buffer.alloc(100, 1)], end: first, isTorn: true });
  });

  it("rejects a file in which a record fragment is missing", () => {
    const withoutStart = bytes.subarray(blockBytes);
    expect(() => readLogFile("log", withoutStart)).toThrow("a record fragment is missing at byte 0");
    const withoutEnd = Buffer.concat([bytes.subarray(0, blockBytes), writeLog([Buffer.alloc(9)]).bytes]);
    expect(() => readLogFile("log", withoutEnd)).toThrow(`a record fragment is missing at byte ${blockBytes}`);
  });
});
