import type { Current } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import type { Contents, Transform } from "../api/transaction.ts";

export interface LockedReaderOptions {
  readonly transactions: {
    run(
      keys: readonly string[],
      transform: Transform<Contents>,
      deadline: number,
      onKey: undefined,
      shouldYield?: () => boolean,
    ): Promise<Contents>;
  };
  readonly reader: { read(key: string, deadline: number): Promise<Current | undefined> };
}

/**
 * Returns a function that reads sorted keys atomically in a read-only transaction (R23). The function resolves with
 * undefined if the cluster's format level has no transactions.
 */
export function createLockedReader({
  transactions,
  reader,
}: LockedReaderOptions): (
  keys: readonly string[],
  deadline: number,
  shouldYield?: () => boolean,
) => Promise<Contents | undefined> {
  return async (keys, deadline, shouldYield) => {
    const [firstKey, ...others] = keys;
    if (firstKey !== undefined && others.length === 0)
      return new Map([[firstKey, await reader.read(firstKey, deadline)]]);
    try {
      return await transactions.run(
        keys,
        (output) => ({ writes: new Map(), output }),
        deadline,
        undefined,
        shouldYield,
      );
    } catch (error) {
      if (error instanceof OperationError && error.reason === "MEMBER_OUTDATED") return undefined;
      throw error;
    }
  };
}
