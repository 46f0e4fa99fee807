import { StoreError } from "../error.ts";
import type { Database } from "../leveldb/database.ts";
import { readEntries } from "../leveldb/scan.ts";
import { DecodeError } from "./bytes.ts";
import { type OpenedStore, decodeFormatOrThrow, lastBatchIn, noBatch, readRecords } from "./head.ts";
import { RecordCodec, digestKey, formatKey, kinds, decodeTextKey } from "./record.ts";

/** Reads the surviving metadata of a corrupt store. Such a store must never vote again (R19). */
export async function salvageHead(database: Database, directory: string): Promise<OpenedStore> {
  // After a repair, a get can return an older version, because the order of the tables is lost.
  const record = (await readEntries(database, { gte: formatKey, lt: digestKey }))[0]?.[1];
  if (record === undefined) {
    const what = "The format record is missing, and the store cannot be read without it";
    throw new StoreError(directory, { code: "CORRUPT", what, item: "the format record" });
  }
  const { binding, level } = decodeFormatOrThrow(directory, record);
  const codec = new RecordCodec(binding);
  const ring = await readRecords(database, kinds.ring, (key, value) =>
    tryDecode(() => codec.decodeBatchRecord(key, value)),
  );
  const meta = await readRecords(database, kinds.meta, (key, value) =>
    tryDecode(() => [decodeTextKey(key), codec.decodeMeta(key, value)] as const),
  );
  return { codec, head: { ...(lastBatchIn(ring) ?? noBatch), meta: new Map(meta), ...(level > 1 && { level }) } };
}

/** Returns the decoder's result, or undefined if the record is corrupt. */
export function tryDecode<Content>(decode: () => Content): Content | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
