import { open, stat } from "node:fs/promises";
import { basename } from "node:path";
import { promisify } from "node:util";
import { createAtomicFile, syncDirectoryEntry } from "@quorate/client/local";
import { openPipeForWriting } from "../base/pipes.ts";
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
  const existing = await stat(file).catch(() => undefined);
  // Pipes and devices cannot be renamed into place.
  if (existing?.isFIFO() === true) return await openPipeTarget(file);
  if (existing !== undefined && !existing.isFile() && !existing.isDirectory()) return await openStreamTarget(file);
  const fail = rethrowFor(file);
  const output = await createAtomicFile(file, overwrite).catch(fail);
  return {
    write: (bytes) => output.write(bytes).catch(fail),
    finish: async () => {
      const destination = await output.commit().catch(fail);
      await syncDirectoryEntry(destination).catch((error: Error) => {
        const what = `${file} was written, but may not survive a crash: its directory cannot be synced: ${error.message}`;
        throw new BackupError("NOT_SYNCED", what, "check the disk, and write the file again", error);
      });
    },
    abandon: async () => await output[Symbol.asyncDispose](),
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
    if ((error as NodeJS.ErrnoException).code === "EEXIST") throw fileExistsError(file);
    throw toBackupError("write", file, error);
  };
}

function fileExistsError(file: string): BackupError {
  const next = "choose another name, or pass --overwrite";
  return new BackupError("FILE_EXISTS", `${basename(file)} already exists`, next);
}
