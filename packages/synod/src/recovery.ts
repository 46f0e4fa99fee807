import type { RecordSummary } from "./acceptor.ts";
import { type Ballot, compareBallots, sameBallot, zeroBallot } from "./ballot.ts";

// What a proposer, a backup or a rescue concludes from the transaction records of a quorum (M5, M6, M11).

/** One store's accepted value for a key, with its transaction record. */
export interface Report {
  /** The accepted ballot, or the zero ballot if there is none. */
  readonly accepted: Ballot;
  /** The accepted value. Undefined if there is none, or if the request did not ask for it. */
  readonly value: Uint8Array | undefined;
  /** The record of the transaction that wrote the value, if the store has one. */
  readonly record?: RecordSummary | undefined;
  /** The value that the transaction replaced. Reported only to its recovery, and only until it is marked committed. */
  readonly previous?: Uint8Array | undefined;
}

const noReport: Report = { accepted: zeroBallot, value: undefined };

/**
 * Returns the report with the highest ballot (M5). Among equal ballots it prefers the one that shows most progress: no
 * record, then a committed record, then an unmarked one.
 */
export function selectReport(reports: readonly Report[]): Report {
  let selected = noReport;
  for (const report of reports) {
    const order = compareBallots(report.accepted, selected.accepted) || progressOf(report) - progressOf(selected);
    if (order > 0) selected = report;
  }
  return selected;
}

/** Whether a report shows the value of `ballot` with a committed record. A quorum of such reports finishes it (M4). */
export function showsCommitted({ accepted, record }: Report, ballot: Ballot): boolean {
  return record?.isCommitted === true && sameBallot(accepted, ballot);
}

/** What to write to the keys of a transaction in order to resolve it (M6). Each array has one entry per key. */
export type Recovery =
  /** The transaction may have been chosen. It must be proposed again with the same id, values and mark. */
  | {
      readonly kind: "complete";
      readonly values: readonly Uint8Array[];
      readonly previous: readonly Uint8Array[] | undefined;
    }
  /**
   * Another value has replaced the transaction on some key, so it is finished or was never chosen. `values` has the
   * value to build on for each key that still shows the transaction, and undefined for the others.
   */
  | { readonly kind: "release"; readonly values: readonly (Uint8Array | undefined)[] };

/**
 * Decides how to resolve the transaction `id`. `selected` holds the {@link selectReport} of each of its keys, and all
 * reports must come from one prepare phase, or from simultaneous snapshots.
 *
 * No key of a chosen transaction is overwritten before a quorum has marked it committed (M4). So if a key has another
 * value and the record is unmarked, the transaction was never chosen.
 */
export function planRecovery(id: string, selected: readonly Report[]): Recovery {
  if (selected.every(({ record }) => record?.id === id)) {
    const isCommitted = selected.some(({ record }) => record?.isCommitted === true);
    return {
      kind: "complete",
      values: selected.map(({ value }) => value as Uint8Array),
      previous: isCommitted ? undefined : selected.map(({ previous }) => previous as Uint8Array),
    };
  }
  const valueOf = ({ record, value, previous }: Report) => {
    if (record?.id !== id) return undefined;
    return record.isCommitted ? value : previous;
  };
  return { kind: "release", values: selected.map(valueOf) };
}

function progressOf({ record }: Report): number {
  if (record === undefined) return 2;
  return record.isCommitted ? 1 : 0;
}
