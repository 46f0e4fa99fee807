import type { ListedEntry, SnapshotQuery } from "../api/listing.ts";
import type { Contents } from "../api/transaction.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { compareKeys, keyAfter } from "../encoding/keys.ts";
import { createSizeCheck } from "../transactions/lock-free-reader.ts";
import type { Transactions } from "../transactions/transactions.ts";
import type { RangeSnapshots } from "./range-snapshots.ts";

export interface ReadTogetherOptions extends Pick<Dependencies, "currentConfiguration" | "isFull"> {
  readonly transactions: Pick<Transactions, "lockFreeReader" | "run">;
  readonly rangeSnapshots: Pick<RangeSnapshots, "list">;
}

/** Implements `Replica.readTogether` (R21). */
export async function readTogether(
  { transactions, rangeSnapshots, currentConfiguration, isFull }: ReadTogetherOptions,
  keys: readonly string[],
  { bytesMax, deadline, shouldYield }: { bytesMax: number; deadline: number; shouldYield: (() => boolean) | undefined },
): Promise<readonly ListedEntry[]> {
  const sorted = [...new Set(keys)].toSorted(compareKeys);
  // A transaction writes its keys again, which would use up the space that is reserved for deletes.
  const isSpaceLow = () => currentConfiguration.dataQuorumContext().members.some(({ store }) => isFull(store));
  const contents =
    (await transactions.lockFreeReader.read(sorted, deadline, undefined, bytesMax)) ??
    (await (isSpaceLow()
      ? listKeys(rangeSnapshots, sorted, bytesMax, deadline)
      : transactions.run(sorted, (output) => ({ writes: new Map(), output }), deadline, { shouldYield })));
  const checkSize = createSizeCheck(bytesMax);
  return keys.flatMap((key) => {
    const current = checkSize(contents.get(key));
    return current === undefined ? [] : [{ key, current }];
  });
}

async function listKeys(
  snapshots: ReadTogetherOptions["rangeSnapshots"],
  keys: readonly string[],
  bytesMax: number,
  deadline: number,
): Promise<Contents> {
  const within = keys.map((key) => ({ from: key, end: keyAfter(key) }));
  const query = { from: "", end: undefined, within, showsGaps: true, entriesMax: keys.length + 1, bytesMax };
  const [contents, checkSize] = [new Map(), createSizeCheck(bytesMax)];
  for (let before: SnapshotQuery["before"]; ;) {
    const { entries, next, mark } = await snapshots.list({ ...query, before }, deadline);
    for (const { key, current } of entries) contents.set(key, checkSize(current));
    if (next === undefined || mark === undefined) return contents;
    before = { next, mark };
  }
}
