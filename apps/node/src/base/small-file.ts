import { open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { syncDirectory } from "@quorate/store-level/internal";

/**
 * Writes a file atomically and durably: after a power failure it has the old or the new content. The next write
 * overwrites a `.new` file that a crash left behind. Without `mode`, the umask decides the permissions.
 */
export async function writeSmallFile(path: string, content: string, { mode }: { mode?: number } = {}): Promise<void> {
  const temporaryPath = `${path}.new`;
  try {
    const file = await open(temporaryPath, "w", mode);
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporaryPath, path);
  } catch (error) {
    await rm(temporaryPath, { force: true }).catch(() => undefined);
    throw error;
  }
  await syncDirectory(dirname(path));
}

/** Removes a file durably, because one that reappeared after a power failure would be treated as new. */
export async function removeSmallFile(path: string): Promise<void> {
  await rm(path, { force: true });
  await syncDirectory(dirname(path));
}
