import { dirname } from "node:path";
import { syncDirectory } from "@quorate/store-level/internal";

/** Some file systems, such as CIFS, cannot sync a directory, and a write-only directory cannot be opened for it. */
const unsupportedCodes: ReadonlySet<unknown> = new Set(["EINVAL", "ENOTSUP", "ENOSYS", "EBADF", "EACCES"]);

/** Makes the name of an output file durable, as far as its directory allows. Rejects if that fails for another cause. */
export async function syncDirectoryEntry(file: string): Promise<void> {
  await syncDirectory(dirname(file)).catch((error: NodeJS.ErrnoException) => {
    if (!unsupportedCodes.has(error.code)) throw error;
  });
}
