import { closeSync, readdirSync, readlinkSync } from "node:fs";
import { tryOrUndefined } from "../base/try.ts";

/** Matches the link in /proc to a file of LevelDB. */
const storeFile = /\/(LOCK|LOG(\.old)?|MANIFEST-\d{6,}|\d{6,}\.(log|ldb|sst|dbtmp))( \(deleted\))?$/;

/**
 * Closes the store's files in a child process, where they would keep their disk space after the node has deleted them.
 * LevelDB opens them without close-on-exec, and Node.js cannot set that flag. They are recognized by name, because a
 * preloaded module or a profiler may have opened files of its own. Other systems than Linux do not pass them on.
 */
export function closeInheritedStoreFiles(): void {
  for (const name of tryOrUndefined(() => readdirSync("/proc/self/fd")) ?? []) {
    const target = tryOrUndefined(() => readlinkSync(`/proc/self/fd/${name}`)) ?? "";
    if (Number(name) > 2 && storeFile.test(target)) tryOrUndefined(() => closeSync(Number(name)));
  }
}

/** Leaves a working directory that has been deleted, in which Node.js cannot start a thread. */
export function leaveDeletedDirectory(): void {
  if (tryOrUndefined(() => process.cwd()) === undefined) process.chdir("/");
}
