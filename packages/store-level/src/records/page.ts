import type { Register, StorePage } from "@quorate/replica";
import { assertCount } from "./assert-count.ts";
import { type Database, keyRangeOfKind } from "./head.ts";
import { keysAsText, kinds, encodeTextKey, decodeTextKey } from "./record.ts";

/** The number of bytes that LevelDB returns per call while a page is read. */
const readAheadBytes = 256 * 1024;
const readAheadEntries = 1000;

/** The LevelDB key range of a page. */
export interface PageRange {
  readonly gte?: Buffer;
  readonly gt?: Buffer;
  readonly lt: Buffer;
  /** The snapshot to read. Default: the current state. */
  readonly snapshot?: ReturnType<Database["snapshot"]>;
}

/** Returns the key range of the registers above `after` and below `end`. An undefined bound is open. */
export function rangeAbove(after: string | undefined, end: string | undefined): PageRange {
  const { gte, lt: last } = keyRangeOfKind(kinds.register);
  const lt = end === undefined ? last : encodeTextKey(kinds.register, end);
  return after === undefined ? { gte, lt } : { gt: encodeTextKey(kinds.register, after), lt };
}

export interface PageLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/** Reads a page of registers until either limit is reached. It includes at least one register, if there is any. */
export async function readPage(
  database: Database,
  range: PageRange,
  { entriesMax, bytesMax }: PageLimits,
  decode: (key: string, record: Buffer) => Register,
): Promise<StorePage> {
  assertCount("entriesMax", entriesMax, 1);
  assertCount("bytesMax", bytesMax, 0);
  const entries: (readonly [string, Register])[] = [];
  let bytes = 0;
  // The iterator has no limit, because one that has reached its limit no longer calls LevelDB.
  const iterator = database.iterator<string | Buffer, Buffer>({
    ...range,
    keyEncoding: keysAsText,
    highWaterMarkBytes: readAheadBytes,
  });
  try {
    for (;;) {
      // Read one extra entry to find out whether this is the last page.
      const chunk = await iterator.nextv(Math.min(readAheadEntries, entriesMax + 1 - entries.length));
      if (chunk.length === 0) return { entries, last: true };
      for (const [key, record] of chunk as [string, Buffer][]) {
        bytes += Buffer.byteLength(key) + record.length;
        const isFull = entries.length === entriesMax || bytes > bytesMax;
        if (isFull && entries.length > 0) {
          await assertNothingSkipped(iterator, range);
          return { entries, last: false };
        }
        entries.push([key, decode(key, record)]);
      }
    }
  } finally {
    await iterator.close();
  }
}

/**
 * Two permanent records enclose the index. A LevelDB iterator steps over deleted keys until it finds a live one, even
 * outside its range, so reads at the end of the registers or of the database would pay for every deleted index record.
 */
export const indexGuards: readonly [Buffer, Buffer] = [Buffer.of(kinds.index), Buffer.of(kinds.index + 1)];

/** Returns the key range of the index records in [`from`, `end`). */
export function indexRange(from: string, end: string | undefined): PageRange {
  const lt = end === undefined ? indexGuards[1] : encodeTextKey(kinds.index, end);
  return from === "" ? { gt: indexGuards[0], lt } : { gte: encodeTextKey(kinds.index, from), lt };
}

/** Reads the first `entriesMax` keys and records of a range. */
export async function readFirstRecords(
  database: Database,
  range: PageRange,
  entriesMax: number,
): Promise<readonly (readonly [Buffer, Buffer])[]> {
  const found: [Buffer, Buffer][] = [];
  const iterator = database.iterator({ ...range, highWaterMarkBytes: readAheadBytes });
  try {
    while (found.length < entriesMax) {
      const chunk = await iterator.nextv(Math.min(readAheadEntries, entriesMax - found.length));
      if (chunk.length === 0) return found;
      found.push(...chunk);
    }
    await assertNothingSkipped(iterator, range);
    return found;
  } finally {
    await iterator.close();
  }
}

/** Returns the last register keys in the range from `from` up to but excluding `end`, in descending order. */
export async function readLastKeys(
  database: Database,
  from: string,
  end: string | undefined,
  limit: number,
): Promise<readonly string[]> {
  const lt = end === undefined ? keyRangeOfKind(kinds.register).lt : encodeTextKey(kinds.register, end);
  const keys = await database.keys({ gte: encodeTextKey(kinds.register, from), lt, reverse: true, limit }).all();
  return keys.map(decodeTextKey);
}

/**
 * Rejects if the iterator skipped data. LevelDB skips a table that it cannot open or read, and reports the error only
 * when the iterator ends, so this seeks to the end.
 */
async function assertNothingSkipped(
  iterator: Pick<ReturnType<Database["iterator"]>, "seek" | "nextv">,
  { lt }: PageRange,
): Promise<void> {
  iterator.seek(lt);
  await iterator.nextv(1);
}
