import { spawn } from "node:child_process";
import { closeSync, openSync, statSync } from "node:fs";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { StoreError } from "./error.ts";
import { lookEveryMs } from "./directory-monitor.ts";

/** A directory that this store alone works on. */
export interface DirectoryLock {
  /** The real path. */
  readonly path: string;
  release(): void;
}

const registry: unique symbol = Symbol.for("@quorate/store-level: open directories");
const shared = globalThis as { [registry]?: Set<string> };

/**
 * Directories open in this process, by device and inode: one directory may have several paths. Asking LevelDB instead
 * is not harmless: on POSIX systems its failed attempt closes the LOCK file, which gives up the lock of the store that
 * is open. Kept where every copy of this module finds them: bundlers and hot reload load it more than once.
 */
const openDirectories = (shared[registry] ??= new Set());

/**
 * Claims a directory, against other stores of this process and against other processes. LevelDB's own lock is on a file,
 * and whoever deletes that file has undone it. So the directory itself is locked, which every process meets that opens
 * it, by whatever path, from whatever container. Where the system has no `flock`, a process that finds the file gone
 * gives a store that is open the time to notice the same and to stop.
 */
export async function lockDirectory(directory: string, path: string): Promise<DirectoryLock> {
  const { dev, ino } = statSync(path, { bigint: true });
  const identity = `${dev}:${ino}`;
  if (openDirectories.has(identity)) {
    const next = "use the open store, or close it first.";
    throw new StoreError(directory, { code: "LOCKED", what: "The store is already open in this process", next });
  }
  openDirectories.add(identity);
  let descriptor: number | undefined;
  const release = (): void => {
    openDirectories.delete(identity);
    if (descriptor !== undefined) closeSync(descriptor);
    descriptor = undefined;
  };
  try {
    // Windows keeps a file that is open from being deleted.
    if (process.platform === "win32") return { path, release };
    descriptor = openSync(path, "r");
    const lock = await lockDescriptor(descriptor);
    if (lock === "taken") {
      throw new StoreError(directory, { code: "LOCKED", what: "Another process or thread has the store open" });
    }
    if (lock === "unavailable") await outwait(path);
    return { path, release };
  } catch (error) {
    release();
    throw error;
  }
}

/**
 * Takes a lock on an open file or directory, without waiting. Node.js has no call for it, but the lock belongs to what
 * was opened, not to a process: it stays when the command that took it has ended, and goes with this process.
 */
async function lockDescriptor(descriptor: number): Promise<"taken" | "locked" | "unavailable"> {
  return await new Promise((resolve) => {
    const command = spawn("flock", ["-n", "3"], { stdio: ["ignore", "ignore", "pipe", descriptor] });
    let complaint = "";
    command.stderr?.on("data", (text: Buffer) => {
      complaint += text.toString();
    });
    command.on("error", () => resolve("unavailable"));
    command.on("close", (code) => {
      // It says nothing of a lock that is taken; of a file system without locks it does.
      if (code === 0) resolve("locked");
      else resolve(code === 1 && complaint === "" ? "taken" : "unavailable");
    });
  });
}

/** Puts a missing LOCK file back where there is a store, and waits until whoever had locked the old one has noticed. */
async function outwait(path: string): Promise<void> {
  const names = await readdir(path);
  if (!names.includes("CURRENT") || names.includes("LOCK")) return;
  await writeFile(join(path, "LOCK"), "");
  await sleep(2 * lookEveryMs);
}
