import type { Report } from "./round.ts";

// What a proposer, a backup or a rescue concludes from the transaction records of a quorum (M5, M6, M11).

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
