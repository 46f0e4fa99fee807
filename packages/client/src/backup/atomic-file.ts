import { randomBytes } from "node:crypto";
import { link, open, readlink, realpath, rename, rm, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";

/** A file that appears atomically. Disposal removes it unless it was committed. All methods reject with system errors. */
export interface AtomicFile extends AsyncDisposable {
  write(bytes: Uint8Array): Promise<void>;
  /** Syncs the file and moves it into place. Resolves with its path, for {@link syncDirectoryEntry}. */
  commit(): Promise<string>;
}

/** Creates a file that only its owner may read. Rejects with EEXIST if the name is taken, unless it may be replaced. */
export async function createAtomicFile(file: string, overwrite: boolean): Promise<AtomicFile> {
  const existing = await stat(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  // A rename would replace a pipe or a device instead of writing to it.
  if (existing?.isFile() === false)
    throw systemError(existing.isDirectory() ? "EISDIR" : "EINVAL", "not a regular file", file);
  if (existing !== undefined && !overwrite) throw systemError("EEXIST", "file already exists", file);
  const destination = await followLinks(file);
  const path = `${destination}.${randomBytes(4).toString("hex")}.part`;
  const handle = await open(path, "wx", 0o600);
  return {
    write: (bytes) => handle.appendFile(bytes),
    async commit() {
      await handle.sync();
      await handle.close();
      await (overwrite ? rename(path, destination) : moveWithoutOverwrite(path, destination));
      return destination;
    },
    async [Symbol.asyncDispose]() {
      await handle.close().catch(() => undefined);
      await rm(path, { force: true }).catch(() => undefined);
    },
  };
}

/** Some file systems, such as CIFS, cannot sync a directory, and a write-only directory cannot be opened for it. */
const unsupportedCodes: ReadonlySet<unknown> = new Set(["EINVAL", "ENOTSUP", "ENOSYS", "EBADF", "EACCES"]);

/** Makes the name of a file durable, as far as its directory allows. Rejects if that fails for another cause. */
export async function syncDirectoryEntry(file: string): Promise<void> {
  // Windows cannot open directories, and its file systems journal directory entries.
  if (process.platform === "win32") return;
  try {
    await using directory = await open(dirname(file), "r");
    await directory.sync();
  } catch (error) {
    if (!unsupportedCodes.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/** Resolves a chain of symbolic links, even if its target does not exist yet. The caller's `stat` has ruled out a loop. */
async function followLinks(path: string): Promise<string> {
  const next = await readlink(path).catch(() => undefined);
  return next === undefined ? path : await followLinks(resolve(await realpath(dirname(path)), next));
}

/** Uses a hard link, so that a file created meanwhile is not overwritten. */
async function moveWithoutOverwrite(path: string, file: string): Promise<void> {
  try {
    await link(path, file);
    await rm(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") throw error;
    // Some file systems do not support hard links.
    await rename(path, file);
  }
}

function systemError(code: string, problem: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${problem}, open '${path}'`), { code, path });
}
