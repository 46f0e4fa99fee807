import { mkdir, readdir, rename } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "@quorate/primitives";
import { lockDirectory } from "./directory-lock.ts";
import { createDirectory, lockedError } from "./directory.ts";
import { storeFilePattern } from "./files/names.ts";
import { syncDirectory } from "./files/sync-directory.ts";
import { Database } from "./leveldb/database.ts";
import { StoreError } from "./error.ts";
import { directoryMode } from "./permissions.ts";

/** The name prefix of the subdirectories that hold damaged stores. */
export const asidePrefix = "damaged-";

/**
 * Moves a closed store's files, unmodified, into the subdirectory `folder`, so that a new store can be created in
 * `directory`. The directory itself is not moved, because it may be a mount point or its parent may be read-only. After
 * a crash, call it again to finish the move. Rejects with a {@link StoreError}.
 */
export async function setAsideStore(directory: string, folder: string): Promise<void> {
  if (!folder.startsWith(asidePrefix)) throw new TypeError(`folder name must start with ${asidePrefix}, got ${folder}`);
  const lock = await lockDirectory(directory, await createDirectory(directory));
  try {
    const { path } = lock;
    if ((await readdir(path)).includes("CURRENT") && (await Database.isLocked(path)))
      throw lockedError(directory, undefined);
    const names = (await readdir(path)).filter((name) => storeFilePattern.test(name));
    await mkdir(join(path, folder), { recursive: true, mode: directoryMode });
    for (const name of names) await rename(join(path, name), join(path, folder, name));
    await syncDirectory(join(path, folder));
    await syncDirectory(path);
  } catch (error) {
    if (error instanceof StoreError) throw error;
    const what = `Cannot move the store aside: ${messageOf(error)}`;
    throw new StoreError(directory, { code: "FAILED", what, cause: error });
  } finally {
    lock.release();
  }
}
