import type { Current } from "../api/change.ts";
import type { Contents, TransactOptions, Transform } from "../api/transaction.ts";

export interface LockedReaderOptions {
  readonly transactions: {
    run(
      keys: readonly string[],
      transform: Transform<Contents>,
      deadline: number,
      options: Pick<TransactOptions, "shouldYield">,
    ): Promise<Contents>;
  };
  readonly reader: { read(key: string, deadline: number): Promise<Current | undefined> };
}

/** Returns a function that reads sorted keys atomically in a read-only transaction (R23). */
export function createLockedReader({
  transactions,
  reader,
}: LockedReaderOptions): (keys: readonly string[], deadline: number, shouldYield?: () => boolean) => Promise<Contents> {
  return async (keys, deadline, shouldYield) => {
    const [firstKey, ...others] = keys;
    if (firstKey !== undefined && others.length === 0)
      return new Map([[firstKey, await reader.read(firstKey, deadline)]]);
    return await transactions.run(keys, (output) => ({ writes: new Map(), output }), deadline, { shouldYield });
  };
}
