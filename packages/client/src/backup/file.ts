import { createHash } from "node:crypto";
import { services } from "@quorate/protos/calls";
import type { SaveBackupResponseReceived } from "@quorate/protos/contract";
import { createError } from "../error.ts";
import { invalidArgument, requireOptions } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { createAtomicFile, syncDirectoryEntry } from "./atomic-file.ts";
import { type BackupInfo, openBackupStream } from "./stream.ts";

/** A backup in the file format that a restore reads. It is compressed, and not encrypted. */
export interface BackupFile extends BackupInfo {
  /**
   * The bytes of the file. They are complete and verified if the iteration ends without an error. Ending the iteration
   * early releases the snapshot.
   */
  readonly chunks: AsyncIterableIterator<Uint8Array>;
}

/** The options of `saveBackup`. */
export interface SaveBackupOptions extends CallOptions {
  /** Replaces an existing file once the new one is complete. */
  readonly overwrite?: boolean | undefined;
}

/** A backup file that is on disk. */
export interface SavedBackup extends BackupInfo {
  /** The size of the file. */
  readonly bytes: number;
}

/** Starts a backup that delivers a file. See {@link openBackupStream} for the options. */
export async function streamBackupFile(runner: Runner, options: CallOptions = {}): Promise<BackupFile> {
  const { info, items } = await openBackupStream(runner, services.Maintenance.SaveBackup, options, readChunks);
  return { ...info, chunks: items };
}

async function* readChunks(next: () => Promise<SaveBackupResponseReceived>): AsyncGenerator<Uint8Array, void, void> {
  const hash = createHash("sha256");
  let part = await next();
  for (; part.end === null; part = await next()) {
    hash.update(part.data);
    // A web byte stream transfers the buffer of each chunk, so a chunk cannot share one with the frame or the pool.
    if (part.data.length > 0) yield new Uint8Array(part.data);
  }
  if (hash.digest("hex") !== part.end.sha256)
    throw createError("INTERNAL", "the backup was damaged in transit: its SHA-256 hash differs", { retryable: true });
}

/** Saves a backup to a file, which appears only when it is complete and synced. */
export async function saveBackup(runner: Runner, file: string, given: SaveBackupOptions = {}): Promise<SavedBackup> {
  if (typeof file !== "string" || file === "")
    throw invalidArgument(`file must be a path, got ${JSON.stringify(file)}`);
  requireOptions(given, { overwrite: true });
  const { overwrite = false, ...options } = given;
  if (typeof overwrite !== "boolean") throw invalidArgument(`overwrite must be a boolean, got ${String(overwrite)}`);
  await using output = await createAtomicFile(file, overwrite);
  const { chunks, ...info } = await streamBackupFile(runner, options);
  let bytes = 0;
  for await (const chunk of chunks) {
    await output.write(chunk);
    bytes += chunk.length;
  }
  await syncDirectoryEntry(await output.commit());
  return { ...info, bytes };
}
