import { type MergeablePage, lowestEndOf, mergePages } from "@quorate/membership/internal";
import type { Ballot } from "@quorate/synod";
import type { BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import { addToChecksum, emptySum, hashKeyAndBallot } from "../encoding/digest.ts";

/** Consecutive keys of a page, which cover the range above `after`. */
export interface Part extends MergeablePage {
  readonly after: string | undefined;
  readonly sum: number;
  readonly bytes: number;
}

/** Returns the start of a page, up to the key with which it reaches `bytesMax`. */
export function firstPartOf(page: MergeablePage, after: string | undefined, bytesMax: number): Part {
  const { keys, ballots, values = [] } = page;
  let [count, bytes, sum] = [0, 0, emptySum];
  for (; count < keys.length && bytes < bytesMax; count++) {
    bytes += (keys[count] as string).length + (values[count]?.length ?? 0);
    sum = addToChecksum(sum, hashKeyAndBallot(keys[count] as string, ballots[count] as Ballot));
  }
  const end = count < keys.length ? keys[count - 1] : page.end;
  return {
    keys: keys.slice(0, count),
    ballots: ballots.slice(0, count),
    values: values.slice(0, count),
    after,
    end,
    sum,
    bytes,
  };
}

/** Returns the value with the highest ballot for each key (R6, R25). Only a page that equals another may lack values. */
export function mergeSnapshotPages(pages: readonly MergeablePage[]): {
  readonly entries: readonly BackupSnapshotEntry[];
  readonly end: string | undefined;
} {
  const byIndex = new Map(pages.entries());
  const entries = mergePages(byIndex).map(({ key, ballot, value }) => ({ key, ballot, content: value as Uint8Array }));
  return { entries: entries.toArray(), end: lowestEndOf(byIndex) };
}
