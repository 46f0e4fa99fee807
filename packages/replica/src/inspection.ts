import type { GarbageCollector } from "./gc/garbage-collector.ts";
import { type Envelope, decodeEnvelope, revisionOf } from "./encoding/envelope.ts";
import { notAppliedError } from "./api/error.ts";
import { compareKeys, isReserved, reservedEnd } from "./encoding/keys.ts";
import type { AcceptorStore, StorePage } from "./api/ports.ts";
import type { RegisterPage, RegistersQuery, StoredContent, StoredRegister } from "./api/replica.ts";
import { encodeText } from "./encoding/text.ts";
import { higherOf } from "./indexing/positions.ts";

/** Throws INVALID_ARGUMENT if the query is invalid. */
export function checkQuery({ prefix, after, entriesMax }: RegistersQuery, keyBytesMax: number): void {
  const invalidArgumentError = (detail: string) => notAppliedError("INVALID_ARGUMENT", detail);
  for (const text of [prefix, after ?? ""]) {
    if (!text.isWellFormed())
      throw invalidArgumentError(
        `prefix and after must be well-formed Unicode, but ${JSON.stringify(text)} has an unpaired surrogate`,
      );
    const bytes = encodeText(text).length;
    if (bytes > keyBytesMax)
      throw invalidArgumentError(`prefix and after must be at most ${keyBytesMax} bytes of UTF-8, got ${bytes}`);
  }
  if (!Number.isSafeInteger(entriesMax) || entriesMax < 1)
    throw invalidArgumentError(`page size must be a positive integer, got ${entriesMax}`);
}

/** Reads a page of the registers that match the query, in `compareKeys` order. Rejects on a storage error. */
export async function readPage(
  store: AcceptorStore,
  { prefix, after, entriesMax }: RegistersQuery,
  bytesMax: number,
): Promise<StorePage> {
  if (isReserved(prefix)) return { entries: [], last: true };
  // The store lists only keys above a given one, so the key that equals the prefix is read separately.
  const isFirst = after === undefined || compareKeys(after, prefix) < 0;
  const [exactMatch] = isFirst && prefix !== "" ? await store.get([prefix]) : [];
  const { entries, last } = await store.list(higherOf(isFirst ? prefix : after, reservedEnd), entriesMax, bytesMax);
  const found = [...(exactMatch === undefined ? [] : [[prefix, exactMatch] as const]), ...entries];
  const wanted = found.filter(([key]) => key.startsWith(prefix));
  return {
    entries: wanted.slice(0, entriesMax),
    last: wanted.length <= entriesMax && (last || wanted.length < found.length),
  };
}

/** Converts a store's page to the result of `Replica.inspect`. */
export function toRegisterPage({ entries, last }: StorePage, collection: GarbageCollector): RegisterPage {
  const registers = entries.map(([key, { promised, accepted, value }]): StoredRegister => {
    const bytes = value?.length ?? 0;
    if (value === undefined) return { key, promised, accepted, bytes, content: { kind: "promise" } };
    const envelope = decodeEnvelope(value);
    const content = summarizeContent(key, envelope, collection);
    return { key, promised, accepted, bytes, content, ...optionalFieldsOf(envelope) };
  });
  return { registers, last };
}

function optionalFieldsOf({ payload, tag, transactionState }: Envelope): Partial<StoredRegister> {
  const { lock, commitRecord } = transactionState ?? {};
  return {
    ...(payload && { payload }),
    ...(tag === undefined ? {} : { tag }),
    ...(lock && { hold: { transaction: lock.transaction, home: lock.primaryKey } }),
    ...(commitRecord && {
      note: { transaction: commitRecord.transaction, keys: commitRecord.secondaryUpdates.map(({ key }) => key) },
    }),
  };
}

function summarizeContent(key: string, envelope: Envelope, collection: GarbageCollector): StoredContent {
  if (envelope.payload === undefined) return { kind: "deleted", collection: collection.collectionStateOf(key) };
  return { kind: "value", revision: revisionOf(envelope), version: envelope.version };
}
