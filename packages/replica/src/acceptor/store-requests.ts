import type { ScanPage } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import type { FencedBody, ResponseBody } from "../api/frame.ts";
import type { AcceptorStore, Clock, StorePage } from "../api/ports.ts";
import type { ReplicationLag } from "../api/replication-lag.ts";
import { type StoreRanges, scanRange } from "../cache/ranges/range-scan.ts";
import { digestOf } from "../encoding/digest.ts";
import { compareKeys, isAtOrBelow, reservedEnd } from "../encoding/keys.ts";
import type { RecordTable } from "./record-table.ts";

/** The requests that are served by reading the store, once the writes of all earlier requests are durable. */
export type StoreBody = Extract<FencedBody, { readonly kind: "list" | "scan" | "compare" | "fetch" }>;
type CompareBody = Extract<StoreBody, { readonly kind: "compare" }>;
type ScanBody = Extract<StoreBody, { readonly kind: "scan" }>;
type FetchBody = Extract<StoreBody, { readonly kind: "fetch" }>;

/** The store and the host state that store requests need. */
export interface StoreContext extends StoreRanges {
  readonly store: AcceptorStore;
  readonly clock: Pick<Clock, "now">;
  readonly records: Pick<RecordTable, "during">;
  readonly replicationLag: ReplicationLag;
  /** How many registers of unknown size may be read at once. */
  readonly keysPerRead: number;
}

/**
 * The number of registers per read, and the maximum number of reads per range comparison. This store may have more
 * registers in the range than the requester, whose digest counts only live ones.
 */
const pageEntries = 256;
const pagesMax = 3;

/** The number of keys in the first read of a fetch, which is used to estimate the size of the values. */
const firstReadKeys = 8;

/** The pages of values that one page without them may span. Each page that the requester waits for costs a round trip. */
const spannedPagesMax = 16;
/** On a slow disk it ends sooner, because the requester would take it for lost. */
const spanMsMax = 100;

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
        const page = await scanOnce(body, context);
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

async function scanOnce({ after, values, entriesMax, bytesMax }: ScanBody, context: StoreContext): Promise<ScanPage> {
  if (!values && bytesMax !== undefined) return await scanSizes(after, entriesMax, bytesMax, context);
  return toScanPage(await listPage(after, context, entriesMax, bytesMax), context.total(), values);
}

/** Returns the ballots and the sizes of the values after a key, until the keys fill `bytesMax`. */
async function scanSizes(
  after: string | undefined,
  entriesMax: number = Number.POSITIVE_INFINITY,
  bytesMax: number,
  context: StoreContext,
): Promise<ScanPage> {
  const columns = { keys: [] as string[], ballots: [] as Ballot[], sizes: [] as number[], values: undefined };
  let [end, entriesLeft, bytesLeft] = [after, Math.max(1, Math.min(entriesMax, context.pageEntriesMax)), bytesMax];
  const untilMs = context.clock.now() + spanMsMax;
  for (let pages = 0; pages < spannedPagesMax && entriesLeft > 0; pages++) {
    const { entries, last } = await listPage(end, context, entriesLeft);
    for (const [key, { accepted, value }] of entries) {
      if (bytesLeft < 0) return { ...columns, end, total: context.total() };
      [end, entriesLeft] = [key, entriesLeft - 1];
      if (value === undefined) continue;
      bytesLeft -= key.length;
      columns.keys.push(key);
      columns.ballots.push(accepted);
      columns.sizes.push(value.length);
    }
    if (last) return { ...columns, end: undefined, total: context.total() };
    if (context.clock.now() >= untilMs) break;
  }
  return { ...columns, end, total: context.total() };
}

/**
 * Reads a page of the store. It reflects all earlier requests, and any later write belongs to the current epoch (R5).
 */
function listPage(
  after: string | undefined,
  { store, pageEntriesMax, pageBytesMax }: StoreContext,
  entriesMax: number = pageEntriesMax,
  bytesMax: number = pageBytesMax,
): Promise<StorePage> {
  const entries = Math.max(1, Math.min(entriesMax, pageEntriesMax));
  return store.list(skipReservedKeys(after), entries, Math.min(bytesMax, pageBytesMax));
}

/**
 * Compares a range with the requester's digest of its live registers. If they differ, returns what this store accepted
 * in the range (R29).
 */
async function compareRange({ after, end, digest }: CompareBody, context: StoreContext): Promise<ResponseBody> {
  const { store, pageBytesMax, total, replicationLag } = context;
  const read: StorePage["entries"][number][] = [];
  let isComplete = false;
  for (let reads = 0; reads < pagesMax && !isComplete; reads++) {
    const page = await store.list(read.at(-1)?.[0] ?? skipReservedKeys(after), pageEntries, pageBytesMax);
    read.push(...page.entries);
    isComplete = page.last || (end !== undefined && compareKeys(read.at(-1)?.[0] ?? "", end) >= 0);
  }
  const entries = read.filter(([key]) => isAtOrBelow(key, end));
  if (isComplete && digestOf(entries) === digest) return { kind: "same", standing: replicationLag };
  const scanned = toScanPage({ entries, last: isComplete }, total(), false);
  const sizes = entries.flatMap(([, { value }]) => value?.length ?? []);
  return { kind: "differs", page: { ...scanned, sizes, end: scanned.end ?? end }, standing: replicationLag };
}

/**
 * Returns this store's accepted values for the keys, in order, until the response is full. A key omitted before the
 * last returned one has no accepted value here, or is listed as having a transaction record. A copy of such a value
 * could give one key of the transaction a quorum without the others (M9).
 */
async function fetchValues(
  { keys, bytesMax: requestedBytes = Number.POSITIVE_INFINITY }: FetchBody,
  { store, pageBytesMax, keysPerRead }: StoreContext,
  hadRecord: (key: string) => boolean,
): Promise<ResponseBody> {
  const bytesMax = Math.max(1, Math.min(requestedBytes, pageBytesMax));
  const recorded: string[] = [];
  const copies = { keys: [] as string[], ballots: [] as Ballot[], values: [] as Uint8Array[] };
  let bytes = 0;
  for (let start = 0; start < keys.length && bytes < bytesMax;) {
    // Values may be large, so estimate from the average size so far how many more fit.
    const fitting = bytes === 0 ? firstReadKeys : Math.ceil(((bytesMax - bytes) / bytes) * start);
    const chunk = keys.slice(start, start + Math.min(fitting, pageEntries, keysPerRead));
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

/**
 * Converts a store's page to a scan reply, omitting registers that hold only a promise. `total` is the number of
 * registers in the store.
 */
export function toScanPage({ entries, last }: StorePage, total: number, withValues: boolean): ScanPage {
  const keys: string[] = [];
  const ballots: Ballot[] = [];
  const values: Uint8Array[] = [];
  for (const [key, { accepted, value }] of entries) {
    if (value === undefined) continue;
    keys.push(key);
    ballots.push(accepted);
    if (withValues) values.push(value);
  }
  const end = last ? undefined : entries.at(-1)?.[0];
  return { keys, ballots, values: withValues ? values : undefined, end, total };
}
