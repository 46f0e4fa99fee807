import { open } from "node:fs/promises";
import { join } from "node:path";

/**
 * The file with the ages of a data directory's leases. Its name must match `quorate-*.json`: a store cannot be created
 * next to other files, so any other name would prevent the replacement of a damaged store.
 */
export function leaseAgeLogPath(directory: string): string {
  return join(directory, "quorate-leases.json");
}

/** Reads that file line by line, because it can be larger than the longest possible string. Undefined if it cannot. */
export async function readLeaseAgeLog(
  directory: string,
): Promise<{ readonly lines: readonly string[]; readonly writtenAt: Date } | undefined> {
  try {
    await using file = await open(leaseAgeLogPath(directory));
    return { writtenAt: (await file.stat()).mtime, lines: await Array.fromAsync(file.readLines()) };
  } catch {
    return undefined;
  }
}
