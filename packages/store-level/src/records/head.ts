import { randomBytes } from "node:crypto";
import type { StoreHead, Register } from "@quorate/synod/store";
import type { Database } from "../leveldb/database.ts";
import { readEntries, readKeys } from "../leveldb/scan.ts";
import { DecodeError } from "./bytes.ts";
import { StoreError, type StoreProblem } from "../error.ts";
import {
  bindingBytes,
  decodeDigest,
  decodeFormat,
  digestKey,
  encodeFormat,
  formatKey,
  kinds,
  RecordCodec,
  type RingRecord,
  ringSize,
  decodeTextKey,
  UnknownVersion,
  type FormatRecord,
} from "./record.ts";

/** The state of a store after it was opened or formatted. */
export interface OpenedStore {
  readonly head: StoreHead;
  readonly codec: RecordCodec;
}

/** The counts of a store to which no batch has been written. */
export const noBatch: RingRecord = { sequence: 0, registers: 0, counter: 0 };

/** Records removed in one batch when a store is erased. */
export const eraseBatchMax = 1000;

/** Reads and verifies the metadata of an open database. Formats the database if it is empty. */
export async function readHead(database: Database, directory: string): Promise<OpenedStore> {
  const [record] = await database.get([formatKey]);
  if (record === undefined) {
    await assertEmptyIfUnformatted(database, directory);
    return await formatDatabase(database, generateBindingId());
  }
  const { binding, erasing, level } = decodeFormatOrThrow(directory, record);
  // A crash interrupted an erase. Finish it, so that the erase is atomic.
  if (erasing) return await eraseAll(database, generateBindingId());
  const codec = new RecordCodec(binding);
  const last = await readLastBatch(database, directory, codec);
  if (last === undefined) await assertEmptyIfNoBatches(database, directory);
  const meta = await readMeta(database, directory, codec);
  return { codec, head: { ...(last ?? noBatch), meta, ...(level > 1 && { level }) } };
}

/** Returns the digest after the last batch, or undefined if that batch stored none. */
export async function readDigest(database: Database, directory: string, sequence: number): Promise<number | undefined> {
  if (sequence === 0) return 0;
  const [record] = await database.get([digestKey]);
  const stored = record && decodeOrThrow(directory, "the digest record", () => decodeDigest(record));
  if (stored === undefined || stored.sequence < sequence) return undefined;
  if (stored.sequence === sequence) return stored.sum;
  const what = `Write batch ${stored.sequence} is missing: the last batch on disk is ${sequence}`;
  throw new StoreError(directory, { code: "CORRUPT", what, item: "the batch sequence records" });
}

/** Generates the random binding id that is mixed into a store's checksums, and so ties its records to it. */
export function generateBindingId(): Buffer {
  return randomBytes(bindingBytes);
}

/**
 * Durably removes every record and reformats with the given binding ID. The first batch marks the store as being
 * erased, which makes the operation atomic across crashes.
 */
export async function eraseAll(database: Database, binding: Buffer): Promise<OpenedStore> {
  await writeFormat(database, binding, true);
  // Continue after the last key, because LevelDB steps over every deleted key that it has not compacted away yet.
  for (let after = formatKey; ;) {
    const keys = await readKeys(database, { gt: after }, eraseBatchMax);
    if (keys.length === 0) break;
    after = keys.at(-1) as Buffer;
    await database.write(keys.map((key) => [key, undefined]));
  }
  return await formatDatabase(database, binding);
}

/** Decodes a register. Throws a {@link StoreError} that names it. */
export function decodeRegisterOrThrow(directory: string, codec: RecordCodec, key: string, record: Buffer): Register {
  try {
    return codec.decodeRegister(key, record);
  } catch (error) {
    throw toRecordError(directory, `register ${JSON.stringify(key)}`, error);
  }
}

/** Decodes the value of an index record. Throws a {@link StoreError} that names it. */
export function decodeIndexRecordOrThrow(directory: string, codec: RecordCodec, key: Buffer, record: Buffer): string {
  try {
    return codec.decodeIndexRecord(key, record);
  } catch (error) {
    throw toRecordError(directory, `index record ${JSON.stringify(decodeTextKey(key))}`, error);
  }
}

/** Decodes the format record. Throws a {@link StoreError} that names it. */
export function decodeFormatOrThrow(directory: string, record: Buffer): FormatRecord {
  return decodeOrThrow(directory, "the format record", () => decodeFormat(record));
}

function decodeOrThrow<Content>(directory: string, item: string, decode: () => Content): Content {
  try {
    return decode();
  } catch (error) {
    throw toRecordError(directory, item, error);
  }
}

/** Converts a decoder's error to a {@link StoreError} that names the record. Returns other errors unchanged. */
function toRecordError(directory: string, item: string, cause: unknown): unknown {
  if (cause instanceof UnknownVersion) {
    const what = `A record has an unknown format: ${cause.message}`;
    return new StoreError(directory, { code: "UNSUPPORTED", what, item, cause });
  }
  if (!(cause instanceof DecodeError)) return cause;
  const what = `A record is damaged, or belongs to another key or store: ${cause.message}`;
  return new StoreError(directory, { code: "CORRUPT", what, item, cause });
}

/** Decodes all records of one kind, in key order. A record for which `decode` returns undefined is omitted. */
export async function readRecords<Content>(
  database: Database,
  kind: number,
  decode: (key: Buffer, record: Buffer) => Content | undefined,
): Promise<readonly Content[]> {
  const found: Content[] = [];
  for (const [key, record] of await readEntries(database, keyRangeOfKind(kind))) {
    const content = decode(key, record);
    if (content !== undefined) found.push(content);
  }
  return found;
}

/** Returns the record of the last batch, if there is any. */
export function lastBatchIn(ring: readonly RingRecord[]): RingRecord | undefined {
  return ring.toSorted((a, b) => a.sequence - b.sequence).at(-1);
}

/** Returns the LevelDB key range of one record kind. */
export function keyRangeOfKind(kind: number): { readonly gte: Buffer; readonly lt: Buffer } {
  return { gte: Buffer.of(kind), lt: Buffer.of(kind + 1) };
}

async function formatDatabase(database: Database, binding: Buffer): Promise<OpenedStore> {
  await writeFormat(database, binding, false);
  return { codec: new RecordCodec(binding), head: { ...noBatch, meta: new Map() } };
}

async function writeFormat(database: Database, binding: Buffer, erasing: boolean): Promise<void> {
  await database.write([[formatKey, encodeFormat({ binding, erasing, level: 1 })]]);
}

async function assertEmptyIfUnformatted(database: Database, directory: string): Promise<void> {
  const [first] = await readKeys(database, {}, 1);
  if (first === undefined) return;
  const kind = first[0];
  const isOurs = Object.values<number | undefined>(kinds).includes(kind);
  const problem: StoreProblem = isOurs
    ? { code: "INCOMPLETE", what: "The format record is missing, but other records exist", item: "the format record" }
    : { code: "FOREIGN", what: "The directory contains another program's database" };
  throw new StoreError(directory, problem);
}

async function assertEmptyIfNoBatches(database: Database, directory: string): Promise<void> {
  const [stray] = await readKeys(database, { gt: formatKey }, 1);
  if (stray === undefined) return;
  const what = "The records of the latest write batches are missing, but data or metadata records exist";
  throw new StoreError(directory, { code: "INCOMPLETE", what, item: "the batch sequence records" });
}

/**
 * Returns the record of the last batch, after checking that none of the last {@link ringSize} batches is missing.
 * Undefined if no batch has been written.
 */
async function readLastBatch(
  database: Database,
  directory: string,
  codec: RecordCodec,
): Promise<RingRecord | undefined> {
  const ring = await readRecords(database, kinds.ring, (key, record) =>
    decodeOrThrow(directory, `batch sequence record ${key[1]}`, () => codec.decodeBatchRecord(key, record)),
  );
  const last = lastBatchIn(ring);
  if (last === undefined) return undefined;
  const present = new Set(ring.map(({ sequence }) => sequence));
  for (let sequence = Math.max(1, last.sequence - ringSize + 1); sequence < last.sequence; sequence++) {
    if (!present.has(sequence)) {
      const what = `Write batch ${sequence} is missing, but the later batch ${last.sequence} exists`;
      throw new StoreError(directory, { code: "CORRUPT", what, item: "the batch sequence records" });
    }
  }
  return last;
}

async function readMeta(database: Database, directory: string, codec: RecordCodec): Promise<StoreHead["meta"]> {
  const entries = await readRecords(database, kinds.meta, (key, record) => {
    const item = `meta record ${JSON.stringify(decodeTextKey(key))}`;
    return [decodeTextKey(key), decodeOrThrow(directory, item, () => codec.decodeMeta(key, record))] as const;
  });
  return new Map(entries);
}
