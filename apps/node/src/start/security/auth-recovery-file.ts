import { open, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "@quorate/store-level/internal";
import { removeSmallFile } from "../../base/small-file.ts";
import type { UsersChange } from "@quorate/services/internal";

// Recovery for an administrator who has lost all credentials but can access a data directory. One store is not
// authoritative, so it is not edited: the node applies the changes from this file through a quorum at its next start.

/** The file holds one JSON line per change. */
const fileName = "quorate-users.json";
/** Queued changes older than this are ignored, because applying a forgotten one would surprise the operator. */
const validMs = 24 * 60 * 60_000;

interface QueuedChange {
  readonly writtenMs: number;
  readonly change: UsersChange;
}

/** Queues a change for the next start of the directory's node. Rejects if the directory has no store. */
export async function queueUsersChange(directory: string, change: UsersChange): Promise<void> {
  const { uid, gid } = await stat(join(directory, "CURRENT"));
  const queued: QueuedChange = { writtenMs: Date.now(), change };
  // Appending keeps both lines if two commands run concurrently.
  const file = await open(join(directory, fileName), "a+", 0o600);
  try {
    // Often root writes the file, and the node runs as another user.
    if ((await file.stat()).uid !== uid) await file.chown(uid, gid);
    const before = await file.readFile();
    const completeLength = before.lastIndexOf("\n") + 1;
    // Drop a partial line from a power failure; it was never acknowledged.
    if (completeLength < before.length) await file.truncate(completeLength);
    await file.appendFile(`${JSON.stringify(queued)}\n`);
    await file.sync();
  } finally {
    await file.close();
  }
  await syncDirectory(directory);
}

/** Returns the queued changes and the number of expired ones. Rejects if the file is unreadable. */
export async function readQueuedChanges(
  directory: string,
): Promise<{ changes: readonly UsersChange[]; tooOld: number }> {
  const text = await readFile(join(directory, fileName), "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return "";
    throw error;
  });
  // Text after the last newline was never acknowledged.
  const lines = text.split("\n").slice(0, -1);
  const queued = lines.map((line) => JSON.parse(line) as QueuedChange);
  const valid = queued.filter(({ writtenMs }) => Date.now() - writtenMs < validMs);
  return { changes: valid.map(({ change }) => change), tooOld: queued.length - valid.length };
}

export async function removeQueuedChanges(directory: string): Promise<void> {
  await removeSmallFile(join(directory, fileName));
}
