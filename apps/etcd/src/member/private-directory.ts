import { chmod, readdir, stat } from "node:fs/promises";
import { isHousekeepingEntry } from "@quorate/primitives";

const ownEntry = /^(node|restore(\.\w+)?|before-.+|new-cluster[-.].+|force-new-cluster\.done)$/;

/**
 * Restricts an existing data directory to its owner. The member's data is in private subdirectories, so a directory that
 * is shared with other files, or that the process does not own, can stay as it is.
 */
export async function restrictDataDirectory(dataDir: string): Promise<void> {
  try {
    if ((await readdir(dataDir)).every((name) => ownEntry.test(name) || isHousekeepingEntry(name)))
      await chmod(dataDir, (await stat(dataDir)).mode & 0o7700);
  } catch {
    // It does not exist yet, or is another user's.
  }
}
