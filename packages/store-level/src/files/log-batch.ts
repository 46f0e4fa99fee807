import { varintLength, writeVarint } from "@quorate/varint";
import type { Change } from "../leveldb/database.ts";
import { ByteReader } from "../records/bytes.ts";

/** A batch in a log begins with LevelDB's sequence number for its first operation, and the number of operations. */
export const batchHeaderBytes = 12;

export function sequenceOfBatch(batch: Buffer): number {
  return Number(batch.readBigUInt64LE(0));
}

export function operationsInBatch(batch: Buffer): number {
  return batch.readUInt32LE(8);
}

/** Returns the changes of a batch, which share its memory. */
export function decodeLogBatch(batch: Buffer): readonly Change[] {
  const changes: Change[] = [];
  for (const reader = new ByteReader(batch, batchHeaderBytes); reader.remaining > 0;) {
    const isPut = reader.byte() === 1;
    changes.push([reader.lengthPrefixed(), isPut ? reader.lengthPrefixed() : undefined]);
  }
  return changes;
}

/** Encodes a batch of one change. */
export function encodeLogBatch(sequence: number, [key, record]: Change): Buffer {
  const header = Buffer.alloc(batchHeaderBytes);
  header.writeBigUInt64LE(BigInt(sequence));
  header.writeUInt32LE(1, 8);
  const parts = record === undefined ? [key] : [key, record];
  const type = Buffer.of(record === undefined ? 0 : 1);
  return Buffer.concat([header, type, ...parts.flatMap((part) => [encodeVarint(part.length), part])]);
}

export function encodeVarint(value: number): Buffer {
  const bytes = Buffer.alloc(varintLength(value));
  writeVarint(bytes, value, 0);
  return bytes;
}
