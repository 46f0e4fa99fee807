import type { Reader } from "../proposer/reader.ts";
import type { Transactions } from "../transactions/transactions.ts";
import type { SnapshotReadsOptions } from "./snapshot-reads.ts";

export interface LockedReaderOptions {
  readonly transactions: Pick<Transactions, "run">;
  readonly reader: Pick<Reader, "read">;
}

/** Returns a function that reads sorted keys atomically in a read-only transaction (R23). */
export function createLockedReader({ transactions, reader }: LockedReaderOptions): SnapshotReadsOptions["readLocked"] {
  return async (keys, deadline, shouldYield) => {
    const [firstKey, ...others] = keys;
    if (firstKey !== undefined && others.length === 0)
      return new Map([[firstKey, await reader.read(firstKey, deadline)]]);
    return await transactions.run(keys, (output) => ({ writes: new Map(), output }), deadline, { shouldYield });
  };
}
