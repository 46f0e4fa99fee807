import { type Ballot, type RecordSummary, type Report, type TransactionRecord, assert } from "@quorate/synod";
import type { MetaName, StoreHead } from "../api/ports.ts";
import { ByteReader, ByteWriter } from "./bytes.ts";

// The stored form of transaction records (M2). Each is one metadata record of the store.

const namePrefix = "txn/";
const format = 1;

/** Reused for every record: encoding is synchronous. */
const writer = new ByteWriter();

export function recordName(id: string): MetaName {
  return namePrefix + id;
}

export function encodeRecord({ keys, ballots, previous }: TransactionRecord): Uint8Array {
  writer.reset().number(format).number(keys.length);
  for (const key of keys) writer.text(key);
  for (const ballot of ballots) writer.ballot(ballot);
  writer.number(previous === undefined ? 0 : 1);
  for (const value of previous ?? []) writer.bytes(value);
  return writer.finish();
}

/** Decodes the transaction records among a store's metadata records. Throws if one is invalid. */
export function readRecords(meta: StoreHead["meta"]): readonly TransactionRecord[] {
  return [...meta].flatMap(([name, bytes]) =>
    name.startsWith(namePrefix) ? [decodeRecord(name.slice(namePrefix.length), bytes)] : [],
  );
}

function decodeRecord(id: string, bytes: Uint8Array): TransactionRecord {
  const reader = new ByteReader(bytes);
  const found = reader.number();
  assert(found === format, `transaction record format must be ${format}, got ${found}`);
  const keys: string[] = [];
  for (let left = reader.number(); left > 0; left--) keys.push(reader.text());
  const ballots = keys.map((): Ballot => reader.ballot());
  const previous = reader.number() === 0 ? undefined : keys.map(() => reader.bytes());
  reader.end();
  return { id, keys, ballots, previous };
}

/** Returns an upper bound on the size that keys and values take in a peer message about a transaction. */
export function transactionBytes(keys: readonly string[], ...values: (readonly Uint8Array[] | undefined)[]): number {
  let bytes = 0;
  for (const key of keys) bytes += keyOverheadBytes + 3 * key.length;
  for (const list of values) for (const value of list ?? []) bytes += value.length;
  return bytes;
}

/** Like {@link transactionBytes}, for the reports of a promise. A record that several keys share counts once. */
export function reportsBytes(reports: readonly Report[]): number {
  let bytes = 0;
  let records: Set<RecordSummary> | undefined;
  for (const { value, previous, record } of reports) {
    bytes += keyOverheadBytes + (value?.length ?? 0) + (previous?.length ?? 0);
    if (record !== undefined) (records ??= new Set()).add(record);
  }
  for (const { keys } of records ?? []) bytes += transactionBytes(keys);
  return bytes;
}

/** The size of a key's ballot, and of the framing of the key and its values. */
const keyOverheadBytes = 64;
