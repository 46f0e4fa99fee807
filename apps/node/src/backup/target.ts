import { link, open, readlink, realpath, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { promisify } from "node:util";
import { openPipeForWriting } from "../base/pipes.ts";
import { syncDirectoryEntry } from "../base/sync-entry.ts";
import { toBackupError, stdioFileName } from "./files.ts";
import { BackupError } from "./format/backup-error.ts";
import type { BackupSink } from "./format/writer.ts";

/** An output file that appears atomically. */
export interface BackupTarget extends BackupSink {
  /** Syncs the file and moves it into place. */
  finish(): Promise<void>;
  /** Removes the partial file. Does nothing after {@link finish}. */
  abandon(): Promise<void>;
}

export interface TargetOptions {
  /** Replace an existing file once the new one is complete. */
  readonly overwrite: boolean;
  /** The destination for `-`. Both methods fail with the system's error. */
  readonly stdout: { readonly write: (bytes: Uint8Array) => Promise<void>; readonly sync: () => void };
}

/** A backup contains all data, so only its owner may read it. */
const mode = 0o600;

/** Opens the output before any data is requested. Rejects with a BackupError. */
export async function openTarget(file: string, { overwrite, stdout }: TargetOptions): Promise<BackupTarget> {
  if (file === stdioFileName) return stdoutTarget(stdout);
  const existing = await stat(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw toBackupError("write", file, error);
  });
  // Pipes and devices cannot be renamed into place.
  if (existing?.isFIFO() === true) return await openPipeTarget(file);
  if (existing !== undefined && !existing.isFile() && !existing.isDirectory()) return await openStreamTarget(file);
  if (existing?.isDirectory() === true)
    throw toBackupError("write", file, Object.assign(new Error("it is a directory"), { code: "EISDIR" }));
  if (existing !== undefined && !overwrite) throw fileExistsError(file);
  const destination = await followLinks(file);
  const path = `${destination}.${process.pid}.part`;
  const handle = await open(path, "w", mode).catch(rethrowFor(file));
  return {
    write: (bytes) => handle.appendFile(bytes).catch(rethrowFor(file)),
    finish: async () => {
      try {
        await handle.sync();
        await handle.close();
        await (overwrite ? rename(path, destination) : moveWithoutOverwrite(path, destination));
      } catch (error) {
        throw toBackupError("write", file, error);
      }
      await syncDirectoryEntry(destination).catch((error: Error) => {
        const what = `${file} was written, but may not survive a crash: its directory cannot be synced: ${error.message}`;
        throw new BackupError("NOT_SYNCED", what, "check the disk, and write the file again", error);
      });
    },
    abandon: async () => {
      await handle.close().catch(() => undefined);
      await rm(path, { force: true }).catch(() => undefined);
    },
  };
}

function stdoutTarget({ write, sync }: TargetOptions["stdout"]): BackupTarget {
  const fail = rethrowFor(stdioFileName);
  return {
    write: (bytes) => write(bytes).catch(fail),
    finish: () => Promise.resolve().then(sync).catch(fail),
    abandon: async () => {},
  };
}

/**
 * Resolves a chain of symbolic links, even if its target does not exist yet. The caller's `stat` has ruled out a loop.
 */
async function followLinks(path: string): Promise<string> {
  const next = await readlink(path).catch(() => undefined);
  return next === undefined ? path : await followLinks(resolve(await realpath(dirname(path)), next));
}

async function openPipeTarget(file: string): Promise<BackupTarget> {
  const fail = rethrowFor(file);
  const pipe = await openPipeForWriting(file).catch(fail);
  const write = promisify<Uint8Array, void>((bytes, done) => void pipe.write(bytes, done));
  const close = async (): Promise<void> => void pipe.destroy();
  return { write: (bytes) => write(bytes).catch(fail), finish: close, abandon: close };
}

async function openStreamTarget(file: string): Promise<BackupTarget> {
  const handle = await open(file, "w", mode).catch(rethrowFor(file));
  const close = (): Promise<void> => handle.close().catch(() => undefined);
  return { write: (bytes) => handle.appendFile(bytes).catch(rethrowFor(file)), finish: close, abandon: close };
}

function rethrowFor(file: string): (error: unknown) => never {
  return (error) => {
    throw toBackupError("write", file, error);
  };
}

/** Uses a hard link, so that a file created meanwhile is not overwritten. */
async function moveWithoutOverwrite(path: string, file: string): Promise<void> {
  try {
    await link(path, file);
    await rm(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") throw fileExistsError(file);
    // Some file systems do not support hard links.
    await rename(path, file);
  }
}

function fileExistsError(file: string): BackupError {
  const next = "choose another name, or pass --overwrite";
  return new BackupError("FILE_EXISTS", `${basename(file)} already exists`, next);
}
