import { spawn } from "node:child_process";
import { closeSync, openSync, statSync } from "node:fs";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { StoreError } from "./error.ts";
import { checkIntervalMs } from "./directory-monitor.ts";

/** An exclusive lock on a store's directory. */
export interface DirectoryLock {
  /** The real path. */
  readonly path: string;
  release(): void;
}

const registry: unique symbol = Symbol.for("@quorate/store-level: open directories");
const shared = globalThis as { [registry]?: Set<string> };

/**
 * The directories open in this process, by device and inode, because a directory can have several paths. Relying on
 * LevelDB is unsafe: on POSIX, its failed open closes the LOCK file and so releases the open store's lock. The set is
 * global because bundlers and hot reloading can load this module more than once.
 */
const openDirectories = (shared[registry] ??= new Set());

/**
 * Locks a directory against other stores in this process and against other processes. Deleting the LOCK file defeats
 * LevelDB's own lock, so the directory itself is locked, which works across paths and containers. Without `flock`, a
 * process that finds the file missing waits long enough for an open store to notice that too and stop.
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
    // Windows prevents the deletion of an open file.
    if (process.platform === "win32") return { path, release };
    descriptor = openSync(path, "r");
    // `spawn` throws for some failures, such as ENOTDIR if PATH ends with a file.
    const lock = await lockDescriptor(descriptor).catch(() => "unavailable");
    if (lock === "taken") {
      throw new StoreError(directory, { code: "LOCKED", what: "Another process or thread has the store open" });
    }
    if (lock === "unavailable") await waitForPreviousHolder(path);
    return { path, release };
  } catch (error) {
    release();
    throw error;
  }
}

/**
 * Locks an open file or directory without blocking. Node.js has no `flock`, so a child process takes the lock. The lock
 * belongs to the open file description, so it outlives the child and is released when this process exits.
 */
async function lockDescriptor(descriptor: number): Promise<"taken" | "locked" | "unavailable"> {
  return await new Promise((resolve) => {
    const command = spawn("flock", ["-n", "3"], { stdio: ["ignore", "ignore", "pipe", descriptor] });
    let stderr = "";
    command.stderr?.on("data", (text: Buffer) => {
      stderr += text.toString();
    });
    command.on("error", () => resolve("unavailable"));
    command.on("close", (code) => {
      // The command is silent if the lock is held, and prints an error if the file system does not support locks.
      if (code === 0) resolve("locked");
      else resolve(code === 1 && stderr === "" ? "taken" : "unavailable");
    });
  });
}

/** Recreates a store's missing LOCK file and waits until the holder of the old one must have noticed. */
async function waitForPreviousHolder(path: string): Promise<void> {
  const names = await readdir(path);
  if (!names.includes("CURRENT") || names.includes("LOCK")) return;
  await writeFile(join(path, "LOCK"), "");
  await sleep(2 * checkIntervalMs);
}
