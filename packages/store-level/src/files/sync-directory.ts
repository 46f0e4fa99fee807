import { open } from "node:fs/promises";

/** Syncs a directory, which makes file creations and renames in it durable. */
export async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open directories, and its file systems journal directory entries.
  if (process.platform === "win32") return;
  await using handle = await open(path, "r");
  await handle.sync();
}
