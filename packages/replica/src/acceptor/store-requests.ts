import type { Ballot } from "@quorate/synod";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import { compareKeys, isAtOrBelow, reservedEnd } from "../encoding/keys.ts";
import { toScanPage } from "../encoding/pages.ts";
import type { AcceptorStore, StorePage } from "../api/ports.ts";
import type { ReplicationLag } from "../api/replication-lag.ts";
import { digestOf } from "../encoding/digest.ts";
import { type StoreRanges, scanRange } from "../cache/ranges/range-scan.ts";
import type { RecordTable } from "./record-table.ts";

/** The requests that are served by reading the store, once the writes of all earlier requests are durable. */
export type StoreBody = Extract<FencedBody, { readonly kind: "list" | "scan" | "compare" | "fetch" }>;
type CompareBody = Extract<StoreBody, { readonly kind: "compare" }>;
type FetchBody = Extract<StoreBody, { readonly kind: "fetch" }>;

/** The store and the host state that store requests need. */
export interface StoreContext extends StoreRanges {
  readonly store: AcceptorStore;
  readonly records: Pick<RecordTable, "during">;
  /** Returns the number of registers, excluding the configuration register. */
  readonly total: () => number;
  readonly replicationLag: ReplicationLag;
}

/**
 * The number of registers per read, and the maximum number of reads per range comparison. This store may have more
 * registers in the range than the requester, whose digest counts only live ones.
 */
const pageEntries = 256;
const pagesMax = 3;

/** The number of keys in the first read of a fetch, which is used to estimate the size of the values. */
const firstReadKeys = 8;

/** Serves a request from the store. */
export async function serveFromStore(body: StoreBody, context: StoreContext): Promise<ResponseBody> {
  switch (body.kind) {
    case "list": {
      const { entries, last } = await listPage(body.after, context);
      return { kind: "page", page: { keys: entries.map(([key]) => key), last, total: context.total() } };
    }
    case "scan": {
      // Only listings use the range cache. Copying the whole store visits each key once, so it would gain nothing.
      if (body.entriesMax !== undefined && body.isPassing !== true) {
        return { kind: "scanned", page: await scanRange({ ...body, after: skipReservedKeys(body.after) }, context) };
      }
      return context.records.during(async (hadRecord) => {
        const page = toScanPage(await listPage(body.after, context, body.entriesMax), context.total(), body.values);
        const recorded = page.keys.filter(hadRecord);
        return { kind: "scanned", page: recorded.length === 0 ? page : { ...page, recorded } };
      });
    }
    case "compare":
      return compareRange(body, context);
    case "fetch":
      return context.records.during((hadRecord) => fetchValues(body, context, hadRecord));
  }
}

/**
 * Reads a page of the store. It reflects all earlier requests, and any later write belongs to the current epoch (R5).
 */
function listPage(
  after: string | undefined,
  { store, pageEntriesMax, pageBytesMax }: StoreContext,
  entriesMax: number = pageEntriesMax,
): Promise<StorePage> {
  return store.list(skipReservedKeys(after), Math.max(1, Math.min(entriesMax, pageEntriesMax)), pageBytesMax);
}

/**
 * Compares a range with the requester's digest of its live registers. If they differ, returns what this store accepted
 * in the range (R29).
 */
async function compareRange({ after, end, digest }: CompareBody, context: StoreContext): Promise<ResponseBody> {
  const { store, pageBytesMax, total, replicationLag } = context;
  const { page, isComplete } = await readRange(store, skipReservedKeys(after), end, pageBytesMax);
  const entries = page.entries.filter(([key]) => isAtOrBelow(key, end));
  if (isComplete && digestOf(entries) === digest) return { kind: "same", standing: replicationLag };
  const scanned = toScanPage({ entries, last: page.last }, total(), false);
  return {
    kind: "differs",
    page: { ...scanned, end: isComplete ? end : entries.at(-1)?.[0] },
    standing: replicationLag,
  };
}

/** Reads the registers after a key, and reports whether they reach the end of the range. */
async function readRange(
  store: AcceptorStore,
  after: string,
  end: string | undefined,
  bytesMax: number,
): Promise<{ readonly page: StorePage; readonly isComplete: boolean }> {
  const entries: StorePage["entries"][number][] = [];
  for (let reads = 0; ; ) {
    const page = await store.list(entries.at(-1)?.[0] ?? after, pageEntries, bytesMax);
    entries.push(...page.entries);
    const isComplete = page.last || (end !== undefined && compareKeys(entries.at(-1)?.[0] ?? "", end) >= 0);
    if (isComplete || ++reads === pagesMax) return { page: { entries, last: page.last }, isComplete };
  }
}

/**
 * Returns this store's accepted values for the keys, in order, until the response is full. A key omitted before the
 * last returned one has no accepted value here, or is listed as having a transaction record. A copy of such a value
 * could give one key of the transaction a quorum without the others (M9).
 */
async function fetchValues(
  { keys }: FetchBody,
  { store, pageBytesMax: bytesMax }: StoreContext,
  hadRecord: (key: string) => boolean,
): Promise<ResponseBody> {
  const recorded: string[] = [];
  const copies = { keys: [] as string[], ballots: [] as Ballot[], values: [] as Uint8Array[] };
  let bytes = 0;
  for (let start = 0; start < keys.length && bytes < bytesMax; ) {
    // Values may be large, so estimate from the average size so far how many more fit.
    const fitting = bytes === 0 ? firstReadKeys : Math.ceil(((bytesMax - bytes) / bytes) * start);
    const chunk = keys.slice(start, start + Math.min(fitting, pageEntries));
    for (const [index, register] of (await store.get(chunk)).entries()) {
      if (register?.value === undefined || bytes >= bytesMax) continue;
      if (hadRecord(chunk[index] as string)) {
        recorded.push(chunk[index] as string);
        continue;
      }
      copies.keys.push(chunk[index] as string);
      copies.ballots.push(register.accepted);
      copies.values.push(register.value);
      bytes += register.value.length + (chunk[index] as string).length;
    }
    start += chunk.length;
  }
  return recorded.length === 0 ? { kind: "fetched", copies } : { kind: "fetched", copies, recorded };
}

/** Returns the key after which a listing starts. Reserved keys are skipped, because they are not data. */
export function skipReservedKeys(after: string | undefined): string {
  return after === undefined || compareKeys(after, reservedEnd) < 0 ? reservedEnd : after;
}
