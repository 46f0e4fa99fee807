import { access, constants, mkdir, readFile, readdir, realpath, rm, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isHousekeepingEntry } from "@quorate/primitives";
import { StoreError } from "./error.ts";
import { appendRecords } from "./files/append.ts";
import type { DatabaseFiles } from "./files/check.ts";
import { FileDamage, ForeignDatabase } from "./files/damage.ts";
import { allowedEntryPattern, dataFilePattern, keptSuffix, tableFilePattern } from "./files/names.ts";
import { syncDirectory } from "./files/sync-directory.ts";
import { Database } from "./leveldb/database.ts";
import { Permissions, directoryMode } from "./permissions.ts";

/**
 * Checks a locked directory before LevelDB opens it: it must be unused or hold a database whose files pass `check`.
 * Resolves with those files, or rejects with a {@link StoreError}.
 */
export async function inspectDirectory(
  path: string,
  check: (path: string) => Promise<DatabaseFiles>,
): Promise<DatabaseFiles | undefined> {
  const names = await readdir(path);
  if (!names.includes("CURRENT") || (await resetInterruptedFormat(path, names))) {
    refuseLeftovers(path, await readdir(path));
    return undefined;
  }
  // Files that another process is writing can appear corrupt or misplaced, and must not be modified.
  if (await isHeldByProcess(path)) throw lockedError(path, undefined);
  try {
    const files = await check(path);
    await removeOrphanedTables(path, files);
    return files;
  } catch (error) {
    if (await Database.isLocked(path)) throw lockedError(path, error);
    // A damaged store may stay here for long.
    if (error instanceof FileDamage) await new Permissions(path).restrict();
    throw toFileCheckError(path, error);
  }
}

/** Converts a file check failure to a {@link StoreError}. Returns other errors unchanged. */
export function toFileCheckError(path: string, error: unknown): unknown {
  if (error instanceof FileDamage) return damagedError(path, error);
  if (!(error instanceof ForeignDatabase)) return error;
  const what = `The directory contains another program's database: ${error.message}`;
  return new StoreError(path, { code: "FOREIGN", what, cause: error });
}

/**
 * Removes tables that are not in the manifest. LevelDB does this too, but only after further writes, and the leftovers
 * of a compaction that ran out of space may occupy all the remaining space.
 */
async function removeOrphanedTables(path: string, { manifest }: DatabaseFiles): Promise<void> {
  const live = new Set(manifest.tables.map(({ name }) => name));
  // An interrupted background check leaves second names.
  const isOrphan = (name: string): boolean => tableFilePattern.test(name.replace(keptSuffix, "")) && !live.has(name);
  const orphans = (await readdir(path)).filter(isOrphan);
  if (orphans.length === 0) return;
  // After a power loss, the manifest could otherwise lack its last entries, or regain the ignored ones (R60).
  await appendRecords(path, manifest.file, []);
  for (const name of orphans) await rm(join(path, name));
}

/**
 * If the first start was interrupted, removes its files so that the store can be created again, and returns true.
 * LevelDB points to its first manifest without syncing it, so a power loss can leave it empty. It switches to a second
 * manifest before storing data.
 */
async function resetInterruptedFormat(path: string, names: readonly string[]): Promise<boolean> {
  if ((await readFile(join(path, "CURRENT"), "latin1")) !== "MANIFEST-000001\n") return false;
  const files = names.filter((name) => /^\d{6,}\.(log|ldb|sst)$/.test(name));
  for (const name of files) if ((await stat(join(path, name))).size > 0) return false;
  if (await Database.isLocked(path)) throw lockedError(path, undefined);
  const manifests = names.filter((name) => /^MANIFEST-\d{6,}$/.test(name));
  for (const name of [...manifests, ...files, "CURRENT"]) await rm(join(path, name));
  await syncDirectory(path);
  return true;
}

/** Creates the error for a corrupt file. */
function damagedError(path: string, cause: FileDamage): StoreError {
  const { file, detail } = cause;
  const what = `A file of the store is damaged: ${detail}`;
  return new StoreError(path, { code: "CORRUPT", what, item: `file ${file}`, cause });
}

/** The error for a directory that another process holds. */
export function lockedError(path: string, cause: unknown): StoreError {
  const what = "Another process or thread has the store open";
  return new StoreError(path, { code: "LOCKED", what, item: "file LOCK", cause });
}

/** Creates a directory if it is absent, durably. Resolves with its real path. */
export async function createDirectory(directory: string): Promise<string> {
  const present = await stat(directory).catch(() => undefined);
  if (present !== undefined && !present.isDirectory()) {
    throw new StoreError(directory, { code: "FOREIGN", what: "The path is a file, not a directory" });
  }
  const created = await makeDirectory(directory);
  const path = await realpath(directory);
  if (created !== undefined) {
    // Each new directory is durable only when its parent is synced.
    const topmost = await realpath(created);
    for (let child = path; ; child = dirname(child)) {
      await syncDirectory(dirname(child));
      if (child === topmost) break;
    }
  }
  return path;
}

/** Node.js reports every failure of a recursive mkdir as ENOENT, which hides the cause. */
async function makeDirectory(directory: string): Promise<string | undefined> {
  try {
    return await mkdir(directory, { recursive: true, mode: directoryMode });
  } catch (error) {
    let parent = dirname(directory);
    while ((await stat(parent).catch(() => undefined)) === undefined && parent !== dirname(parent)) {
      parent = dirname(parent);
    }
    await access(parent, constants.W_OK);
    throw error;
  }
}

/**
 * Checks that a directory without a LevelDB CURRENT file is safe to format. `names` are its entries. Throws a {@link
 * StoreError} if it contains unrelated files, or the data of a store that has lost that file.
 */
export function refuseLeftovers(path: string, names: readonly string[]): void {
  const unfinished = /^(LOCK|LOG|LOG\.old|MANIFEST-000001|\d{6,}\.dbtmp)$/;
  const leftovers = names
    .filter((name) => !unfinished.test(name) && !allowedEntryPattern.test(name) && !isHousekeepingEntry(name))
    .toSorted();
  const data = leftovers.find((name) => dataFilePattern.test(name));
  if (data !== undefined) {
    const what = `The file CURRENT is missing, but the data file ${data} exists`;
    throw new StoreError(path, { code: "INCOMPLETE", what, item: "file CURRENT" });
  }
  if (leftovers.length > 0) {
    const what = `The directory is neither empty nor a store: it contains ${JSON.stringify(leftovers[0])}`;
    throw new StoreError(path, { code: "FOREIGN", what });
  }
}

/**
 * Whether a process holds LevelDB's lock. On Linux an open attempt, which writes to LevelDB's LOG file, is rarely needed.
 */
export async function isHeldByProcess(path: string): Promise<boolean> {
  const file = await stat(join(path, "LOCK")).catch(() => undefined);
  if (file === undefined) return false;
  const locks = await readFile("/proc/locks", "utf8").catch(() => undefined);
  // A file on another disk can have the same inode number, and the listed device is not always the one that stat reports.
  return (locks === undefined || locks.includes(`:${file.ino} `)) && (await Database.isLocked(path));
}
