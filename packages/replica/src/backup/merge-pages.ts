import { type MergeablePage, lowestEndOf, mergePages } from "@quorate/membership/internal";
import type { BackupSnapshotEntry } from "../api/backup-snapshot.ts";

/** Returns the value with the highest ballot for each key (R6, R25). Only a page that equals another may lack values. */
export function mergeSnapshotPages(pages: readonly MergeablePage[]): {
  readonly entries: readonly BackupSnapshotEntry[];
  readonly end: string | undefined;
} {
  const byIndex = new Map(pages.entries());
  const entries = mergePages(byIndex).map(({ key, ballot, value }) => ({ key, ballot, content: value as Uint8Array }));
  return { entries: entries.toArray(), end: lowestEndOf(byIndex) };
}
