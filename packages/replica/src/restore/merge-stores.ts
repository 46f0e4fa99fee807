import type { MergeablePage } from "@quorate/membership/internal";
import type { BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import { reservedEnd } from "../encoding/keys.ts";
import { mergeSnapshotPages } from "../backup/merge-pages.ts";
import { type Rollback, createRollbackFilter, findRollbacks } from "../backup/rollbacks.ts";
import { readRecords } from "../encoding/transaction-record.ts";
import type { SurvivingStore } from "./survey.ts";
import { toScanPage } from "../acceptor/store-requests.ts";

/** The page size per store. One page of every store is in memory at a time. */
const pageEntriesMax = 1_000;
const bytesMax = 1024 * 1024;

/**
 * Merges the registers of several stores in key order, taking the value with the highest accepted ballot for each key
 * (R6). The transactions that {@link findUndecidedTransactions} returns are rolled back (M11).
 */
export async function* mergeStoreRegisters(
  stores: readonly SurvivingStore[],
): AsyncGenerator<readonly BackupSnapshotEntry[], void, void> {
  const rollBack = createRollbackFilter(await findStoreRollbacks(stores));
  for (let after: string | undefined = reservedEnd; after !== undefined;) {
    const parts: MergeablePage[] = [];
    for (const store of stores) parts.push(await readPage(store, after, pageEntriesMax));
    const { entries, end } = mergeSnapshotPages(parts);
    yield rollBack(entries);
    after = end;
  }
}

/**
 * Returns the keys of each transaction that is not marked committed and is the latest write to only some of its keys
 * (M11). If the stores are an intact majority, these transactions never committed. Otherwise they may have, and
 * {@link mergeStoreRegisters} then omits their writes although it keeps later ones.
 */
export async function findUndecidedTransactions(
  stores: readonly SurvivingStore[],
): Promise<readonly (readonly string[])[]> {
  return (await findStoreRollbacks(stores)).map(({ keys }) => keys);
}

function findStoreRollbacks(stores: readonly SurvivingStore[]): Promise<readonly Rollback[]> {
  return findRollbacks(
    stores.map((store) => ({
      records: readRecords(store.head.meta),
      readPage: (after, _, entriesMax) => readPage(store, after, Math.min(entriesMax, pageEntriesMax)),
    })),
  );
}

/** Reads the next page of a store, without registers that hold only a promise. */
async function readPage(store: SurvivingStore, after: string, entriesMax: number): Promise<MergeablePage> {
  return toScanPage(await store.list(after, entriesMax, bytesMax), store.head.registers, true);
}
