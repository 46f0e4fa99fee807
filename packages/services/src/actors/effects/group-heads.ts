import type { IndexEntry, LocalIndex } from "@quorate/replica";

const pageEntriesMin = 2;
const pageEntriesMax = 256;

/** The first entries of a group. */
export interface GroupHead {
  readonly group: string;
  readonly entries: readonly [IndexEntry, ...IndexEntry[]];
  /** Whether the group may have further entries. */
  readonly isTruncated: boolean;
}

/**
 * Lists the groups whose names extend `prefix`. The size of a read follows the number of groups in the previous one, so
 * that the cost depends on the number of groups and not on their size.
 */
export async function* groupHeads(index: LocalIndex, queue: string, prefix: string): AsyncGenerator<GroupHead, void> {
  for (let [last, entriesMax] = [prefix, pageEntriesMin]; ; ) {
    const page = await index.page({ queue, after: { group: last }, entriesMax });
    const groups = Map.groupBy(page, ({ group }) => group);
    const truncated = page[entriesMax - 1]?.group;
    for (const [group, entries] of groups) {
      if (!group.startsWith(prefix)) return;
      yield { group, entries: entries as [IndexEntry], isTruncated: group === truncated };
    }
    if (truncated === undefined) return;
    [last, entriesMax] = [truncated, Math.min(pageEntriesMax, 4 * groups.size)];
  }
}
