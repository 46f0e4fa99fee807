import { randomBytes } from "node:crypto";
import { type StoreHead, levelFields } from "@quorate/replica";
import type { Level } from "level";
import { DecodeError } from "./bytes.ts";
import { StoreError, type StoreProblem } from "../error.ts";
import {
  bindingBytes,
  decodeFormat,
  encodeFormat,
  formatKey,
  kinds,
  RecordCodec,
  type RingRecord,
  ringSize,
  textOf,
  UnknownVersion,
} from "./record.ts";

/** A LevelDB database of binary keys and values. */
export type Database = Level<Buffer, Buffer>;

/** The state of a store after it was opened or formatted. */
export interface OpenedStore {
  readonly head: StoreHead;
  readonly codec: RecordCodec;
}

/** Records removed in one batch when a store is erased. */
export const eraseBatchMax = 1000;

/** Reads and verifies the metadata of an open database. Formats the database if it is empty. */
export async function readHead(database: Database, directory: string): Promise<OpenedStore> {
  const record = await database.get(formatKey);
  if (record === undefined) {
    await assertEmptyIfUnformatted(database, directory);
    return await formatDatabase(database, generateBindingId());
  }
  const { binding, erasing, level } = decodeOrThrow(
    directory,
    () => "the format record",
    () => decodeFormat(record),
  );
  // A crash interrupted an erase. Finish it, so that the erase is atomic.
  if (erasing) return await eraseAll(database, generateBindingId());
  const codec = new RecordCodec(binding);
  const last = await readRing(database, directory, codec);
  if (last === undefined) await assertEmptyIfNoBatches(database, directory);
  const meta = await readMeta(database, directory, codec);
  return { codec, head: { ...(last ?? { sequence: 0, registers: 0, counter: 0 }), meta, ...levelFields(level) } };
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
  const marked = encodeFormat({ binding, erasing: true, level: 1 });
  await database.batch([{ type: "put", key: formatKey, value: marked }], { sync: true });
  for (;;) {
    const keys = await database.keys({ gt: formatKey, limit: eraseBatchMax }).all();
    if (keys.length === 0) break;
    await database.batch(
      keys.map((key) => ({ type: "del" as const, key })),
      { sync: true },
    );
  }
  return await formatDatabase(database, binding);
}

/** Runs a decoder, and converts its errors to a {@link StoreError} that names the record. */
export function decodeOrThrow<Content>(directory: string, itemOf: () => string, decode: () => Content): Content {
  try {
    return decode();
  } catch (error) {
    if (error instanceof UnknownVersion) {
      const what = `A record has an unknown format: ${error.message}`;
      throw new StoreError(directory, { code: "UNSUPPORTED", what, item: itemOf(), cause: error });
    }
    if (error instanceof DecodeError) {
      const what = `A record is damaged, or belongs to another key or store: ${error.message}`;
      throw new StoreError(directory, { code: "CORRUPT", what, item: itemOf(), cause: error });
    }
    throw error;
  }
}

/** Returns the LevelDB key range of one record kind. */
export function keyRangeOfKind(kind: number): { readonly gte: Buffer; readonly lt: Buffer } {
  return { gte: Buffer.of(kind), lt: Buffer.of(kind + 1) };
}

async function formatDatabase(database: Database, binding: Buffer): Promise<OpenedStore> {
  const value = encodeFormat({ binding, erasing: false, level: 1 });
  await database.batch([{ type: "put", key: formatKey, value }], { sync: true });
  return { codec: new RecordCodec(binding), head: { sequence: 0, registers: 0, counter: 0, meta: new Map() } };
}

async function assertEmptyIfUnformatted(database: Database, directory: string): Promise<void> {
  const [first] = await database.keys({ limit: 1 }).all();
  if (first === undefined) return;
  const kind = first[0];
  const isOurs = kind === kinds.ring || kind === kinds.meta || kind === kinds.register;
  const problem: StoreProblem = isOurs
    ? { code: "INCOMPLETE", what: "The format record is missing, but other records exist", item: "the format record" }
    : { code: "FOREIGN", what: "The directory contains another program's database" };
  throw new StoreError(directory, problem);
}

async function assertEmptyIfNoBatches(database: Database, directory: string): Promise<void> {
  const [stray] = await database.keys({ gt: formatKey, limit: 1 }).all();
  if (stray === undefined) return;
  const what = "The records of the latest write batches are missing, but data or metadata records exist";
  throw new StoreError(directory, { code: "INCOMPLETE", what, item: "the batch sequence records" });
}

/**
 * Returns the record of the last batch, after checking that none of the last {@link ringSize} batches is missing.
 * Undefined if no batch has been written.
 */
async function readRing(database: Database, directory: string, codec: RecordCodec): Promise<RingRecord | undefined> {
  const entries = await database.iterator(keyRangeOfKind(kinds.ring)).all();
  const ring = entries.map(([key, value]) =>
    decodeOrThrow(
      directory,
      () => `batch sequence record ${key[1]}`,
      () => codec.decodeRing(key, value),
    ),
  );
  const last = ring.toSorted((a, b) => a.sequence - b.sequence).at(-1);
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

async function readMeta(
  database: Database,
  directory: string,
  codec: RecordCodec,
): Promise<ReadonlyMap<string, Uint8Array>> {
  const meta = new Map<string, Uint8Array>();
  for await (const [key, value] of database.iterator(keyRangeOfKind(kinds.meta))) {
    const name = textOf(key);
    meta.set(
      name,
      decodeOrThrow(
        directory,
        () => `meta record ${JSON.stringify(name)}`,
        () => codec.decodeMeta(key, value),
      ),
    );
  }
  return meta;
}
