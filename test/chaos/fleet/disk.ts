import { execFile, spawnSync } from "node:child_process";
import { mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { atExit } from "@quorate/harness";

const run = promisify(execFile);

/** A node's data directory, which can simulate a full disk. */
export interface Disk {
  /** Where the node keeps its data. */
  readonly directory: string;
  /** How a full disk is simulated: by filling the file system, or by limiting the process's file size. */
  readonly kind: "small file system" | "limit of file sizes";
  /** Leaves the process almost no space to write. */
  fill(pid: number): Promise<void>;
  /** Restores free space for the next process. */
  free(): Promise<void>;
  /** Deletes all data. */
  wipe(): Promise<void>;
  close(): void;
}

/** Enough for the tables and logs of a node under the load of a run, and for those that open backups keep. */
const SMALL_DISK_BYTES = 256 * 1024 * 1024;
/** The free space that remains after filling the disk. */
const LEFT_BYTES = 16 * 1024;
const BLOCK = Buffer.alloc(1024 * 1024, "full");

/** Mounts a dedicated in-memory file system below `path`; undefined if this user may not mount. */
export async function mountSmallDisk(path: string): Promise<Disk | undefined> {
  await mkdir(path, { recursive: true });
  try {
    await run("mount", ["-t", "tmpfs", "-o", `size=${SMALL_DISK_BYTES}`, "quorate-chaos", path]);
  } catch {
    return undefined;
  }
  const close = (): void => {
    spawnSync("umount", ["--lazy", path]);
    cancelCleanup();
  };
  const cancelCleanup = atExit(close);
  const [directory, ballast] = [join(path, "data"), join(path, "ballast")];
  return {
    directory,
    kind: "small file system",
    async fill() {
      const file = await open(ballast, "w");
      try {
        for (;;) await file.write(BLOCK);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
        const { size } = await file.stat();
        await file.truncate(Math.max(0, size - LEFT_BYTES));
      } finally {
        await file.close();
      }
    },
    free: () => rm(ballast, { force: true }),
    wipe: () => rm(directory, { recursive: true, force: true }),
    close,
  };
}

/** A regular directory that simulates a full disk with the process's file size limit. */
export async function createSizeLimitedDisk(path: string): Promise<Disk> {
  await mkdir(path, { recursive: true });
  const directory = join(path, "data");
  return {
    directory,
    kind: "limit of file sizes",
    async fill(pid) {
      const names = await readdir(directory).catch(() => []);
      const logs = names.filter((name) => /^\d+\.log$/.test(name));
      const sizes = await Promise.all(logs.map((name) => stat(join(directory, name)).then(({ size }) => size)));
      // Only the soft limit, which may be raised again.
      await run("prlimit", ["--pid", String(pid), `--fsize=${Math.max(0, ...sizes) + LEFT_BYTES}:`]);
    },
    free: () => Promise.resolve(),
    wipe: () => rm(directory, { recursive: true, force: true }),
    close: () => undefined,
  };
}
