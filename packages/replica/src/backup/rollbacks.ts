import type { MergeablePage } from "@quorate/membership/internal";
import { mapConcurrently } from "@quorate/primitives";
import {
  type Ballot,
  type Report,
  type TransactionRecord,
  planRecovery,
  sameBallot,
  selectReport,
  zeroBallot,
} from "@quorate/synod";
import type { BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import { cursorBefore, isAtOrBelow, keyAfter } from "../encoding/keys.ts";

// Decides unfinished transactions for a backup or a rescue as a recovery would, but without writing (M11).

/** A store that no longer changes: a backup snapshot, or the store of a stopped node. */
export interface RecordSource {
  readonly records: readonly TransactionRecord[];
  /** Reads the accepted values above `after`. The page may stop before `end`, or extend beyond it. */
  readonly readPage: (after: string, end: string, entriesMax: number) => Promise<MergeablePage>;
}

/** A transaction that is not marked committed, and has the highest ballot on only some of its keys. */
export interface Rollback {
  /** All keys of the transaction. */
  readonly keys: readonly string[];
  /** The values that the transaction replaced, for the keys on which it has the highest ballot. */
  readonly previous: ReadonlyMap<string, Uint8Array>;
}

/** A store's records, and its accepted ballots for the keys of every store's unmarked records. */
interface StoreState {
  readonly records: readonly TransactionRecord[];
  readonly accepted: ReadonlyMap<string, Ballot>;
}

/** The number of registers that are read at a time. Each response includes the value, which may be large. */
const concurrencyMax = 16;

/** Finds the transactions to roll back. It reads one register per store for each key of an unmarked record. */
export async function findRollbacks(sources: readonly RecordSource[]): Promise<readonly Rollback[]> {
  const keys = new Set([...unmarkedTransactionsOf(sources).values()].flat());
  const stores = sources.map((source) => ({ ...source, accepted: new Map<string, Ballot>() }));
  const reads = [...keys].flatMap((key) => stores.map((store) => ({ key, store })));
  await mapConcurrently(reads, concurrencyMax, async ({ key, store }) => {
    store.accepted.set(key, await readAcceptedBallot(store, key));
  });
  return planRollbacks(stores);
}

/** Returns a function that replaces the values of rolled-back transactions in a page of merged registers. */
export function createRollbackFilter(
  rollbacks: readonly Rollback[],
): (entries: readonly BackupSnapshotEntry[]) => readonly BackupSnapshotEntry[] {
  const previous = new Map(rollbacks.flatMap((rollback) => [...rollback.previous]));
  if (previous.size === 0) return (entries) => entries;
  return (entries) => entries.map((entry) => ({ ...entry, content: previous.get(entry.key) ?? entry.content }));
}

/** Applies M5 and M6 to the stores. Every other transaction keeps its new values wherever they are the highest. Pure. */
function planRollbacks(stores: readonly StoreState[]): readonly Rollback[] {
  const reportsByStore = stores.map(reportsOf);
  const select = (key: string) => selectReport(reportsByStore.flatMap((reports) => reports.get(key) ?? []));
  return [...unmarkedTransactionsOf(stores)].flatMap(([id, keys]) => {
    const plan = planRecovery(id, keys.map(select));
    if (plan.kind === "complete") return [];
    // The reports have no current values, so the plan contains only previous ones.
    const previous = new Map<string, Uint8Array>();
    for (const [at, value] of plan.values.entries()) if (value !== undefined) previous.set(keys[at] as string, value);
    return previous.size === 0 ? [] : [{ keys, previous }];
  });
}

/** Returns the keys of each transaction that some store has not marked committed. Only these can be rolled back. */
function unmarkedTransactionsOf(
  stores: readonly Pick<StoreState, "records">[],
): ReadonlyMap<string, readonly string[]> {
  const unmarked = stores.flatMap(({ records }) => records.filter(({ previous }) => previous !== undefined));
  return new Map(unmarked.map(({ id, keys }) => [id, keys]));
}

/** Returns what a store would report to a prepare of each key, without the values. */
function reportsOf({ records, accepted }: StoreState): ReadonlyMap<string, Report> {
  const reports = new Map<string, Report>();
  for (const [key, ballot] of accepted) reports.set(key, { accepted: ballot, value: undefined });
  for (const { id, keys, ballots, previous } of records) {
    const record = { id, keys, isCommitted: previous === undefined };
    for (const [at, key] of keys.entries()) {
      const report = reports.get(key);
      // A register has a record only until it is overwritten (M2).
      if (report !== undefined && sameBallot(report.accepted, ballots[at] as Ballot))
        reports.set(key, { ...report, record, previous: previous?.[at] });
    }
  }
  return reports;
}

/** Returns the zero ballot if the store has no value for the key. */
async function readAcceptedBallot({ readPage }: RecordSource, key: string): Promise<Ballot> {
  // One page is nearly always enough, but keys that contain the highest code point can sort between cursor and key.
  for (let [after, entriesMax] = [cursorBefore(key), 1]; ; entriesMax *= 2) {
    const { keys, ballots, end } = await readPage(after, keyAfter(key), entriesMax);
    if (end === undefined || isAtOrBelow(key, end)) return ballots[keys.indexOf(key)] ?? zeroBallot;
    after = end;
  }
}
