import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";

/** Measures the tables and logs of the store in a data directory. */
export async function measureStore(directory: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(directory)) {
    // A compaction may delete a file at any time.
    if (/^\d+\.(ldb|sst|log)$/.test(name))
      bytes += (await stat(join(directory, name)).catch(() => undefined))?.size ?? 0;
  }
  return bytes;
}
