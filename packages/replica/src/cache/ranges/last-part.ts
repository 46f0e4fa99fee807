import type { KeyRange } from "../../api/listing.ts";
import type { AcceptorStore } from "../../api/ports.ts";
import { compareKeys, cursorBefore, isInRange } from "../../encoding/keys.ts";

/** The page size for a store that cannot list in reverse. */
const pageEntries = 1_000;

/**
 * Returns the key at which the last `entriesMax` registers of a range start, or the start of the range if it has fewer.
 * This is only a hint, because other stores may hold different keys.
 */
export async function findTailStart(
  store: AcceptorStore,
  { from, end }: KeyRange,
  { entriesMax, bytesMax }: { readonly entriesMax: number; readonly bytesMax: number },
): Promise<string> {
  // Scans the entire range, and keeps only the last `entriesMax` keys.
  const scanForLastKeys = async (): Promise<readonly string[]> => {
    let last: string[] = [];
    for (let after = cursorBefore(from); ;) {
      const { entries, last: isEnd } = await store.list(after, pageEntries, bytesMax, end);
      const keys = entries.map(([key]) => key);
      const within = keys.filter((key) => isInRange(key, { from, end }));
      last = [...last, ...within].slice(-entriesMax);
      after = keys.at(-1) ?? after;
      if (isEnd || (end !== undefined && compareKeys(after, end) >= 0)) return last.toReversed();
    }
  };
  const keys = await (store.lastKeys?.(from, end, entriesMax) ?? scanForLastKeys());
  return keys.length < entriesMax ? from : (keys.at(-1) ?? from);
}
