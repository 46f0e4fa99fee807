import { OperationError, type Transform } from "@quorate/replica";
import { withoutDiagnostics } from "./tag-text.ts";

/** Runs a transaction. If it is too large with the histories and stacks of its instances, it drops them (R40). */
export async function sheddingDiagnostics<Output>(
  transform: Transform<Output>,
  transact: (transform: Transform<Output>) => Promise<Output>,
): Promise<Output> {
  try {
    return await transact(transform);
  } catch (error) {
    if (!(error instanceof OperationError) || error.reason !== "VALUE_TOO_LARGE" || error.outcome !== "not-applied")
      throw error;
  }
  return await transact(async (...contents) => {
    const resolution = await transform(...contents);
    const tags = new Map<string, string>();
    for (const [register, tag] of resolution.tags ?? []) {
      const reduced = withoutDiagnostics(tag);
      if (reduced !== undefined) tags.set(register, reduced);
    }
    return { ...resolution, tags };
  });
}
