import { open, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "../base/log.ts";
import type { LeaseAges } from "@quorate/services/internal";

/**
 * The name must match `quorate-*.json`: a store cannot be created next to other files,
 * so any other name would prevent the replacement of a damaged store.
 */
const fileName = "quorate-leases.json";

/** Keeps the ages of leases in a file of the data directory. Call it before the store reports its leases. */
export async function persistLeaseAges(directory: string, ages: LeaseAges, log: Logger): Promise<void> {
  const path = join(directory, fileName);
  const temporaryPath = `${path}.new`;
  let isFailing = false;
  const logIfFailed = async (writing: Promise<void>): Promise<void> => {
    try {
      await writing;
      isFailing = false;
    } catch (error) {
      if (!isFailing)
        log.warn(
          { err: error },
          "cannot save the remaining TTLs of leases; leases may expire late if this node restarts",
        );
      isFailing = true;
      throw error;
    }
  };
  ages.resume(await readLines(path).catch(() => []), {
    append: (lines) => logIfFailed(writeFile(path, lines, { flag: "a", mode: 0o600 })),
    replace: (lines) =>
      logIfFailed(writeFile(temporaryPath, lines, { mode: 0o600 }).then(() => rename(temporaryPath, path))),
  });
}

/** Reads the file line by line, because with millions of TTLs it is larger than the longest possible string. */
async function readLines(path: string): Promise<readonly string[]> {
  await using file = await open(path);
  return await Array.fromAsync(file.readLines());
}
