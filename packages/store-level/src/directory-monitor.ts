import { statSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { StoreError } from "./error.ts";

/** How often an open store looks whether its files are still where they were. */
export const lookEveryMs = 1_000;

/** Files that LevelDB has open, or relies on, and does not touch while it runs. */
const fixedFiles = ["LOCK", "CURRENT"] as const;

/**
 * Compares what a store has open with what is there. A process may go on writing to files that were deleted, moved or
 * covered by a mount, and syncing them succeeds: what it acknowledges then, nobody finds again.
 */
export class DirectoryMonitor {
  readonly #directory: string;
  readonly #path: string;
  readonly #lock: string;
  readonly #lockInode: number;
  readonly #found: ReadonlyMap<string, string>;
  readonly #current: string;

  private constructor(directory: string, path: string, found: ReadonlyMap<string, string>, current: string) {
    this.#directory = directory;
    this.#path = path;
    this.#lock = join(path, "LOCK");
    this.#lockInode = statSync(this.#lock).ino;
    this.#found = found;
    this.#current = current;
  }

  /** Notes what is there now; to be called while LevelDB has the directory open and locked. */
  static async of(directory: string, path: string): Promise<DirectoryMonitor> {
    const found = new Map<string, string>();
    for (const place of placesIn(directory, path)) found.set(place, (await identityOf(place)) ?? "");
    return new DirectoryMonitor(directory, path, found, await readFile(join(path, "CURRENT"), "latin1"));
  }

  /**
   * Throws a {@link StoreError} if the lock is gone, or another one. Cheap enough for every batch: between its sync and
   * its answer, it proves that the batch lies in the files that the next process will read. Whoever opens the directory
   * after the lock was taken away makes a new one first, and reads the logs after that.
   */
  checkLock(): void {
    const inode = statSync(this.#lock, { throwIfNoEntry: false })?.ino;
    if (inode !== this.#lockInode) throw this.#displaced("LOCK", inode === undefined);
  }

  /** Looks at all of it. Rejects with a {@link StoreError} if anything was taken away or exchanged. */
  async check(): Promise<void> {
    for (const [place, identity] of this.#found) {
      const now = await identityOf(place);
      if (now !== identity) throw this.#displaced(place === this.#directory ? undefined : place, now === undefined);
    }
    // A copy may be written into the very file.
    const current = await readFile(join(this.#path, "CURRENT"), "latin1");
    if (current !== this.#current) throw this.#displaced("CURRENT", false);
  }

  #displaced(place: string | undefined, isGone: boolean): StoreError {
    const name = place?.split("/").at(-1);
    const isFile = fixedFiles.some((file) => file === name);
    const what = `${isFile ? `The file ${name}` : "The directory"} of the open store`;
    const how = isGone ? "was moved or deleted" : "was replaced by a different one";
    return new StoreError(this.#directory, { code: "DISPLACED", what: `${what} ${how}` });
  }
}

/** The path as it was given may lead elsewhere by now, though the real one is untouched. */
function placesIn(directory: string, path: string): readonly string[] {
  return [directory, path, ...fixedFiles.map((file) => join(path, file))];
}

/** Device and inode; undefined where there is nothing. */
async function identityOf(place: string): Promise<string | undefined> {
  try {
    const { dev, ino } = await stat(place, { bigint: true });
    return `${dev}:${ino}`;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    throw error;
  }
}
