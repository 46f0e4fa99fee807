import { open, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "@quorate/store-level";
import { removeSmallFile } from "../../base/small-file.ts";
import type { UsersChange } from "@quorate/services/auth/change";

// Whoever has locked himself out has a node's directory left. What one store says of the users is not what the cluster says, so
// nothing is changed there: notes beside the store have its node make the changes, as any member can, with a majority.

/** A line for each note. */
const fileName = "quorate-users.json";
/** Nobody remembers an older one, and it would be a surprise. */
const validMs = 24 * 60 * 60_000;

interface Note {
  readonly writtenMs: number;
  readonly change: UsersChange;
}

/** Has the node of a directory make a change when it is started next. Rejects if no node keeps its data there. */
export async function leaveNote(directory: string, change: UsersChange): Promise<void> {
  const { uid, gid } = await stat(join(directory, "CURRENT"));
  const note: Note = { writtenMs: Date.now(), change };
  // Each is a line of its own at the end, so that two that are left at the same instant are both there.
  const file = await open(join(directory, fileName), "a+", 0o600);
  try {
    // It is often root who leaves it, and another user by whom the node runs and has to read it.
    if ((await file.stat()).uid !== uid) await file.chown(uid, gid);
    const before = await file.readFile();
    const whole = before.lastIndexOf("\n") + 1;
    // A loss of power left a part of a line, of which nobody was told that it is there.
    if (whole < before.length) await file.truncate(whole);
    await file.appendFile(`${JSON.stringify(note)}\n`);
    await file.sync();
  } finally {
    await file.close();
  }
  await syncDirectory(directory);
}

/** The changes that notes ask for, and how many notes are too old. Rejects if there are some that cannot be read. */
export async function notesIn(directory: string): Promise<{ changes: readonly UsersChange[]; tooOld: number }> {
  const text = await readFile(join(directory, fileName), "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return "";
    throw error;
  });
  // Behind the last end of a line is nothing, or what was never said to be there.
  const lines = text.split("\n").slice(0, -1);
  const notes = lines.map((line) => JSON.parse(line) as Note);
  const valid = notes.filter(({ writtenMs }) => Date.now() - writtenMs < validMs);
  return { changes: valid.map(({ change }) => change), tooOld: notes.length - valid.length };
}

export async function removeNotes(directory: string): Promise<void> {
  await removeSmallFile(join(directory, fileName));
}
