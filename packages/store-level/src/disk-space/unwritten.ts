import { closeSync, fsyncSync, openSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";

const pattern = /^UNWRITTEN-(\d+)$/;

/**
 * Notes that a batch of so many operations failed. LevelDB has counted them all the same, and may write that count into
 * its manifest while it ends: at the next start it would look as if the end of the log were lost. The note is an empty
 * file, because the disk is full as a rule.
 */
export function noteUnwritten(path: string, operations: number): void {
  closeSync(openSync(join(path, `UNWRITTEN-${operations}`), "w"));
  if (process.platform === "win32") return;
  const directory = openSync(path, "r");
  fsyncSync(directory);
  closeSync(directory);
}

/** How many operations a database may have counted that never reached its log. */
export function unwrittenIn(names: readonly string[]): number {
  return Math.max(0, ...names.map((name) => Number(pattern.exec(name)?.[1] ?? 0)));
}

/** LevelDB has opened its files and begun a new log: from here on nothing may be missing. */
export async function forgetUnwritten(path: string): Promise<void> {
  for (const name of await readdir(path)) if (pattern.test(name)) await rm(join(path, name), { force: true });
}
