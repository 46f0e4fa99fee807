import { type Ballot, isZeroBallot } from "@quorate/synod";
import type { BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import { reservedEnd } from "../encoding/keys.ts";
import { type SnapshotPage, mergeSnapshotPages } from "../backup/merge-pages.ts";
import type { SurvivingStore } from "./survey.ts";

/** The page size per store. One page of every store is in memory at a time. */
const entriesMax = 1_000;
const bytesMax = 1024 * 1024;

/**
 * Merges the registers of several stores in key order, taking the value with the highest accepted ballot for each key
 * (R6).
 */
export async function* mergeStoreRegisters(
  stores: readonly SurvivingStore[],
): AsyncGenerator<readonly BackupSnapshotEntry[], void, void> {
  for (let after: string | undefined = reservedEnd; after !== undefined; ) {
    const parts: SnapshotPage[] = [];
    for (const store of stores) parts.push(await readPage(store, after));
    const { entries, end } = mergeSnapshotPages(parts);
    yield entries;
    after = end;
  }
}

/** Reads the next page of a store, without registers that hold only a promise. */
async function readPage(store: SurvivingStore, after: string): Promise<SnapshotPage> {
  const { entries, last } = await store.list(after, entriesMax, bytesMax);
  const [keys, ballots, values]: [string[], Ballot[], Uint8Array[]] = [[], [], []];
  for (const [key, { accepted, value }] of entries) {
    if (value === undefined || isZeroBallot(accepted)) continue;
    keys.push(key);
    ballots.push(accepted);
    values.push(value);
  }
  return { keys, ballots, values, end: last ? undefined : (entries.at(-1)?.[0] ?? after) };
}
