import { OperationError, type Transform } from "@quorate/replica";
import { lastEntryOf } from "../history/format.ts";
import { historyOf, withHistory, withoutDiagnostics } from "./tag.ts";

/**
 * Runs a transaction. If it is too large with the histories of its instances, it keeps only the last entry of each, or
 * else drops them and the stacks (R40).
 */
export async function sheddingDiagnostics<Output>(
  transform: Transform<Output>,
  transact: (transform: Transform<Output>) => Promise<Output>,
): Promise<Output> {
  let attempt = transform;
  for (const reduce of reductions) {
    try {
      return await transact(attempt);
    } catch (error) {
      if (!(error instanceof OperationError) || error.reason !== "VALUE_TOO_LARGE" || error.outcome !== "not-applied")
        throw error;
    }
    attempt = withReducedTags(transform, reduce);
  }
  return await transact(attempt);
}

type Reduction = (tag: string) => string | undefined;

const reductions: readonly Reduction[] = [(tag) => withHistory(tag, lastEntryOf(historyOf(tag))), withoutDiagnostics];

function withReducedTags<Output>(transform: Transform<Output>, reduce: Reduction): Transform<Output> {
  return async (contents, nextRevisionOf) => {
    const resolution = await transform(contents, nextRevisionOf);
    const tags = new Map<string, string>();
    for (const [register, tag] of resolution.tags ?? []) {
      const reduced = reduce(tag);
      if (reduced !== undefined) tags.set(register, reduced);
    }
    return { ...resolution, tags };
  };
}
