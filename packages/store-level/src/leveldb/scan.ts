import {
  type Database,
  type DatabaseIterator,
  type IteratorOptions,
  type KeyRange,
  aboveAllKeys,
  keysAsBytes,
} from "./database.ts";

export type Entry = readonly [key: Buffer, record: Buffer];

/** The number of entries that are requested from an iterator at a time. */
export const readAheadEntries = 1000;

/** Passes the first `entriesMax` entries of a range to `visit`. Rejects if LevelDB skipped any. */
export async function forEachEntry(
  database: Database,
  options: IteratorOptions,
  entriesMax: number,
  visit: (entry: Entry) => void,
): Promise<void> {
  const iterator = await database.openIterator(options, keysAsBytes);
  try {
    for (let left = entriesMax; left > 0;) {
      const chunk = await iterator.nextv(Math.min(readAheadEntries, left));
      if (chunk.length === 0) return;
      for (const entry of chunk) visit(entry);
      left -= chunk.length;
    }
    await assertNothingSkipped(iterator, options);
  } finally {
    await iterator.close();
  }
}

/** Reads the first `entriesMax` entries of a range. */
export async function readEntries(
  database: Database,
  options: IteratorOptions,
  entriesMax: number = Number.POSITIVE_INFINITY,
): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  await forEachEntry(database, options, entriesMax, (entry) => entries.push(entry));
  return entries;
}

/** Reads the first `keysMax` keys of a range. */
export async function readKeys(
  database: Database,
  options: IteratorOptions,
  keysMax: number,
): Promise<readonly Buffer[]> {
  return (await readEntries(database, { ...options, values: false }, keysMax)).map(([key]) => key);
}

/**
 * Rejects if the iterator skipped data. LevelDB skips a table that it cannot open or read, and reports the error only
 * when the iterator ends, so this seeks to the end.
 */
export async function assertNothingSkipped(iterator: DatabaseIterator<unknown>, { lt }: KeyRange): Promise<void> {
  iterator.seek(lt ?? aboveAllKeys);
  await iterator.nextv(1);
}
