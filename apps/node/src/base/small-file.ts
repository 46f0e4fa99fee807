import { open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { syncDirectory } from "@quorate/store-level";

export interface SmallFileOptions {
  /** Who may read it; whoever the system lets, unless given. */
  readonly mode?: number;
  /** Whose it is; that of this process, unless given. */
  readonly owner?: { readonly uid: number; readonly gid: number };
}

/**
 * Writes a file whole or not at all, durably: whenever the power fails, the old content is there or the new one. What a crash
 * leaves beside it, under its name and `.new`, is written over by the next one.
 */
export async function writeSmallFile(path: string, content: string, options: SmallFileOptions = {}): Promise<void> {
  const { mode = 0o666, owner } = options;
  const begun = `${path}.new`;
  try {
    const file = await open(begun, "w", mode);
    try {
      if (owner !== undefined) await file.chown(owner.uid, owner.gid);
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(begun, path);
  } catch (error) {
    await rm(begun, { force: true }).catch(() => undefined);
    throw error;
  }
  await syncDirectory(dirname(path));
}

/** Durably: what comes back after a loss of power would be taken for new. */
export async function removeSmallFile(path: string): Promise<void> {
  await rm(path, { force: true });
  await syncDirectory(dirname(path));
}
