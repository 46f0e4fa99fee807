import { statSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { StoreError } from "./error.ts";

/** How often an open store checks that its files are still in place. */
export const checkIntervalMs = 1_000;

/** The files that LevelDB keeps open or relies on, and does not replace while it runs. */
const fixedFiles = ["LOCK", "CURRENT"] as const;

/**
 * Detects that a store's files were deleted, moved or hidden by a mount. Writes and syncs to such files still succeed,
 * so acknowledged writes would be lost.
 */
export class DirectoryMonitor {
  readonly #directory: string;
  readonly #path: string;
  readonly #lock: string;
  readonly #lockInode: number;
  readonly #identities: ReadonlyMap<string, string>;
  readonly #current: string;

  private constructor(directory: string, path: string, identities: ReadonlyMap<string, string>, current: string) {
    this.#directory = directory;
    this.#path = path;
    this.#lock = join(path, "LOCK");
    this.#lockInode = statSync(this.#lock).ino;
    this.#identities = identities;
    this.#current = current;
  }

  /** Records the current files. Call it while LevelDB has the directory open and locked. */
  static async create(directory: string, path: string): Promise<DirectoryMonitor> {
    const identities = new Map<string, string>();
    for (const entry of monitoredPathsOf(directory, path)) identities.set(entry, (await fileIdentityOf(entry)) ?? "");
    return new DirectoryMonitor(directory, path, identities, await readFile(join(path, "CURRENT"), "latin1"));
  }

  /**
   * Throws a {@link StoreError} if the LOCK file was deleted or replaced. Cheap enough to call for every batch, between
   * its sync and its acknowledgement, where it proves that the next process will read the batch: a process that opens
   * the directory creates a new LOCK file before it reads the logs.
   */
  checkLock(): void {
    const inode = statSync(this.#lock, { throwIfNoEntry: false })?.ino;
    if (inode !== this.#lockInode) throw this.#movedOrReplacedError("LOCK", inode === undefined);
  }

  /** Checks all monitored files. Rejects with a {@link StoreError} if any was removed or replaced. */
  async check(): Promise<void> {
    for (const [entry, identity] of this.#identities) {
      const now = await fileIdentityOf(entry);
      if (now !== identity)
        throw this.#movedOrReplacedError(entry === this.#directory ? undefined : entry, now === undefined);
    }
    // Copying over the file changes its content but keeps its inode.
    const current = await readFile(join(this.#path, "CURRENT"), "latin1");
    if (current !== this.#current) throw this.#movedOrReplacedError("CURRENT", false);
  }

  #movedOrReplacedError(entry: string | undefined, isGone: boolean): StoreError {
    const name = entry?.split("/").at(-1);
    const isFile = fixedFiles.some((file) => file === name);
    const what = `${isFile ? `The file ${name}` : "The directory"} of the open store`;
    const how = isGone ? "was moved or deleted" : "was replaced by a different one";
    return new StoreError(this.#directory, { code: "DISPLACED", what: `${what} ${how}` });
  }
}

/** Includes the configured path, which may now resolve elsewhere even if the real path is unchanged. */
function monitoredPathsOf(directory: string, path: string): readonly string[] {
  return [directory, path, ...fixedFiles.map((file) => join(path, file))];
}

/** Returns the device and inode, or undefined if the path does not exist. */
async function fileIdentityOf(entry: string): Promise<string | undefined> {
  try {
    const { dev, ino } = await stat(entry, { bigint: true });
    return `${dev}:${ino}`;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    throw error;
  }
}
