import { chmod, lstat, readdir } from "node:fs/promises";
import { join } from "node:path";
import { allowedEntryPattern, storeFilePattern } from "./files/names.ts";

/** The mode of every directory that the store creates. */
export const directoryMode = 0o700;

/**
 * Keeps a store's data from other users. LevelDB creates its files according to the umask, so the directory's mode is
 * what protects them. Only the owner can change that mode, and a process may use a directory that it does not own, such
 * as a Kubernetes volume with `fsGroup`. There, the mode of each file protects it.
 */
export class Permissions {
  readonly #path: string;
  #isDirectoryPrivate = false;
  #restricted: ReadonlySet<string> = new Set();

  /** The directory must be known to be a store's: restricting one like /tmp would break other programs. */
  constructor(path: string) {
    this.#path = path;
  }

  /** Restricts the directory and the store's entries to their owners. A later call handles new entries, if necessary. */
  async restrict(): Promise<void> {
    if (this.#isDirectoryPrivate) return;
    this.#isDirectoryPrivate = await restrictToOwner(this.#path);
    const names = (await readdir(this.#path)).filter(
      (name) => storeFilePattern.test(name) || allowedEntryPattern.test(name),
    );
    for (const name of names) if (!this.#restricted.has(name)) await restrictToOwner(join(this.#path, name));
    this.#restricted = new Set(names);
  }
}

/** Resolves to false if the entry is gone or another user's, or if the file system has no modes. */
async function restrictToOwner(path: string): Promise<boolean> {
  try {
    const found = await lstat(path);
    if (!found.isSymbolicLink() && (found.mode & 0o077) !== 0) await chmod(path, found.mode & 0o7700);
    return true;
  } catch {
    return false;
  }
}
