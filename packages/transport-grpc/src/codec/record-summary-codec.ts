import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { RecordSummary } from "@quorate/replica";
import { isReserved } from "@quorate/replica/internal";

/** Writes the fields of a record summary. */
export function writeRecordSummary(writer: WireWriter, { id, keys, isCommitted }: RecordSummary): void {
  writer.text(1, id);
  for (const key of keys) writer.text(2, key);
  if (isCommitted) writer.bool(3, true);
}

/** Reads what {@link writeRecordSummary} writes. */
export function readRecordSummary(reader: WireReader): RecordSummary {
  let id = "";
  let isCommitted = false;
  const keys: string[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 2) keys.push(reader.text());
    else if (field === 1) id = reader.text();
    else if (field === 3) isCommitted = reader.bool();
    else reader.skip();
  }
  reader.leave(outer);
  return { id: checkId(id), keys: checkRecordKeys(checkKeys(keys)), isCommitted };
}

/** Estimates the encoded size of a repeated string field, in bytes. */
export function estimateTextsSize(texts: readonly string[]): number {
  return texts.length * (2 + (texts[0]?.length ?? 0));
}

/** Returns a transaction's id. Throws if it is empty. */
export function checkId(id: string): string {
  if (id !== "") return id;
  throw new DecodeError("malformed peer message: a transaction id must not be empty");
}

/** Returns a transaction's keys. Throws if there are none, or if one is empty. */
export function checkKeys(keys: readonly string[]): readonly string[] {
  if (keys.length > 0 && !keys.includes("")) return keys;
  throw new DecodeError("malformed peer message: a transaction must have at least one key, and no empty key");
}

/**
 * Returns the keys of a reported record. Throws on a duplicate or reserved key: a recovery claims these keys, and would
 * wait for itself or block the configuration register. The acceptor makes the same check for requests.
 */
export function checkRecordKeys(keys: readonly string[]): readonly string[] {
  if (!keys.some(isReserved) && new Set(keys).size === keys.length) return keys;
  throw new DecodeError("malformed peer message: a transaction record must have distinct keys, none of them reserved");
}
