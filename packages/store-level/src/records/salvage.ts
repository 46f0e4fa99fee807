import { type StoreHead, levelFields } from "@quorate/replica";
import { StoreError } from "../error.ts";
import { DecodeError } from "./bytes.ts";
import { type Database, type OpenedStore, decodeOrThrow, keyRangeOfKind } from "./head.ts";
import { RecordCodec, decodeFormat, formatKey, kinds, textOf } from "./record.ts";

/** Reads the surviving metadata of a corrupt store. Such a store must never vote again (R19). */
export async function salvageHead(database: Database, directory: string): Promise<OpenedStore> {
  const record = await database.get(formatKey);
  if (record === undefined) {
    const what = "The format record is missing, and the store cannot be read without it";
    throw new StoreError(directory, { code: "CORRUPT", what, item: "the format record" });
  }
  const { binding, level } = decodeOrThrow(
    directory,
    () => "the format record",
    () => decodeFormat(record),
  );
  const codec = new RecordCodec(binding);
  const ring = await readValidRecords(database, kinds.ring, (key, value) => codec.decodeRing(key, value));
  const last = ring.toSorted((a, b) => a.sequence - b.sequence).at(-1) ?? { sequence: 0, registers: 0, counter: 0 };
  const meta: StoreHead["meta"] = new Map(
    await readValidRecords(database, kinds.meta, (key, value) => [textOf(key), codec.decodeMeta(key, value)] as const),
  );
  return { codec, head: { ...last, meta, ...levelFields(level) } };
}

/** Returns the records of a kind that pass verification. */
async function readValidRecords<Content>(
  database: Database,
  kind: number,
  decode: (key: Buffer, record: Buffer) => Content,
): Promise<readonly Content[]> {
  const found: Content[] = [];
  for await (const [key, value] of database.iterator(keyRangeOfKind(kind))) {
    const content = tryDecode(() => decode(key, value));
    if (content !== undefined) found.push(content);
  }
  return found;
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
