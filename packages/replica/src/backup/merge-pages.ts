import { type Ballot, compareBallots } from "@quorate/synod";
import type { BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import { compareKeys, isAtOrBelow } from "../encoding/keys.ts";

/** One store's page of a range, as parallel arrays. It extends to `end`, or to the last key. */
export interface SnapshotPage {
  readonly keys: readonly string[];
  readonly ballots: readonly Ballot[];
  readonly values: readonly Uint8Array[];
  readonly end: string | undefined;
}

/**
 * Merges pages from several stores that start at the same key (R6, R25). For each key, keeps the value with the highest
 * ballot. The result ends at the lowest end key of any page.
 */
export function mergeSnapshotPages(pages: readonly SnapshotPage[]): {
  readonly entries: readonly BackupSnapshotEntry[];
  readonly end: string | undefined;
} {
  const [end] = pages.flatMap((page) => page.end ?? []).toSorted(compareKeys);
  const found = new Map<string, BackupSnapshotEntry>();
  let isSorted = true;
  for (const [index, { keys, ballots, values }] of pages.entries()) {
    for (const [row, key] of keys.entries()) {
      if (!isAtOrBelow(key, end)) break;
      const known = found.get(key);
      const ballot = ballots[row] as Ballot;
      if (known !== undefined && compareBallots(known.ballot, ballot) >= 0) continue;
      if (known === undefined && index > 0) isSorted = false;
      found.set(key, { key, ballot, content: values[row] as Uint8Array });
    }
  }
  const entries = [...found.values()];
  return { entries: isSorted ? entries : entries.toSorted((a, b) => compareKeys(a.key, b.key)), end };
}
