import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import type { StoreHead } from "@quorate/synod/store";
import { lockedError } from "./directory.ts";
import { DirectoryMonitor } from "./directory-monitor.ts";
import { removeFailedBatchMarkers, writeFailedBatchMarker } from "./disk-space/failed-write-marker.ts";
import { StoreError } from "./error.ts";
import { rootMessageOf } from "./failure.ts";
import { appendRecords } from "./files/append.ts";
import { type DatabaseFiles, checkManifestAndLogs } from "./files/check.ts";
import { type HealedRecord, healMisplacedVersions } from "./files/heal.ts";
import { hasRecoveredLogs, keepLogs, removeKeptFiles, restoreKeptLogs } from "./files/kept-logs.ts";
import { syncDirectory } from "./files/sync-directory.ts";
import { type Change, Database, type DatabaseSizes, isLockedError } from "./leveldb/database.ts";
import { OverwriteCounter } from "./overwrite-counter.ts";
import { readHead } from "./records/head.ts";
import type { RecordCodec } from "./records/record.ts";

export interface EngineOptions {
  /** The directory as configured. */
  readonly directory: string;
  /** The real path of the directory. */
  readonly path: string;
  /** The verified files, unless the directory is unused. */
  readonly files: DatabaseFiles | undefined;
  readonly sizes: DatabaseSizes;
  readonly onHealed?: ((records: readonly HealedRecord[]) => void) | undefined;
}

type EngineParts = Pick<Engine, "database" | "monitor" | "head" | "codec">;

/** An open LevelDB instance on a store's files. */
export class Engine {
  readonly database: Database;
  readonly monitor: DirectoryMonitor;
  readonly head: StoreHead;
  readonly codec: RecordCodec;
  /** The open snapshots. A compaction cannot free the tables that they hold. */
  readonly snapshots: Set<{ readonly keepsMemtables: boolean }> = new Set();
  /** The flushes that the last snapshot has requested. */
  readonly snapshotFlushes: Promise<unknown>[] = [];
  readonly path: string;
  /** On macOS, LevelDB's sync only reaches the drive's cache. A Node.js sync of any file flushes the whole cache. */
  readonly #drive: FileHandle | undefined;
  readonly #overwrites: OverwriteCounter;
  #isFlushing = false;

  private constructor(path: string, parts: EngineParts, drive: FileHandle | undefined, writeBufferBytes: number) {
    this.#overwrites = new OverwriteCounter(writeBufferBytes);
    this.path = path;
    this.database = parts.database;
    this.monitor = parts.monitor;
    this.head = parts.head;
    this.codec = parts.codec;
    this.#drive = drive;
  }

  static async open(options: EngineOptions): Promise<Engine> {
    const { directory, path, sizes } = options;
    const files = await prepareLogs(options);
    const database = await Database.open(path, sizes, files === undefined).catch((error: unknown) => {
      throw toOpenError(directory, error);
    });
    try {
      if (files && !(await hasRecoveredLogs(path, database, files))) throw unreadLogError(directory);
      await removeKeptFiles(path);
      await removeFailedBatchMarkers(path);
      // LevelDB renames CURRENT into place without syncing the directory.
      await syncDirectory(path);
      const monitor = await DirectoryMonitor.create(directory, path);
      const { head, codec } = await readHead(database, directory);
      const drive = process.platform === "darwin" ? await open(join(path, "CURRENT"), "r") : undefined;
      return new Engine(path, { database, monitor, head, codec }, drive, sizes.writeBufferBytes);
    } catch (error) {
      await database.close();
      throw error;
    }
  }

  /** Writes the changes atomically and durably. */
  async write(changes: readonly Change[]): Promise<void> {
    await this.withFailureMarker(changes.length, () => this.database.write(changes));
    if (this.#drive !== undefined) await this.#drive.sync();
    this.monitor.checkLock();
  }

  /** Counts a written batch, and flushes the memtable in the background if most of it has been overwritten. */
  flushIfOverwritten(records: number, bytes: number, liveRecords: number): void {
    if (!this.#overwrites.add(records, bytes, liveRecords, performance.now()) || this.#isFlushing) return;
    this.#isFlushing = true;
    // Errors are ignored here, because the next write batch reports them.
    void this.database
      .flush()
      .catch(() => undefined)
      .finally(() => (this.#isFlushing = false));
  }

  /** Runs `write`, which writes at most `operations` operations per batch, and leaves a marker if it fails. */
  async withFailureMarker<Result>(operations: number, write: () => Promise<Result>): Promise<Result> {
    try {
      return await write();
    } catch (error) {
      try {
        writeFailedBatchMarker(this.path, operations);
      } catch {
        // Without the marker the next start may report corruption, but the original error is the more useful one.
      }
      throw error;
    }
  }

  async close(): Promise<void> {
    try {
      await this.database.close();
    } finally {
      await this.#drive?.close();
    }
  }
}

/** Makes the logs contain all that LevelDB must replay, and protects them from its recovery. */
async function prepareLogs({ path, files, onHealed }: EngineOptions): Promise<DatabaseFiles | undefined> {
  if (files === undefined) return undefined;
  // LevelDB rejects a torn manifest entry that has its full length, which a power loss can leave.
  if (files.manifest.file.isTorn) await appendRecords(path, files.manifest.file, []);
  let checked = (await restoreKeptLogs(path, files)) ? await checkManifestAndLogs(path) : files;
  const healed = await healMisplacedVersions(path, { ...checked, misplaced: files.misplaced });
  if (healed.length > 0) {
    onHealed?.(healed);
    checked = await checkManifestAndLogs(path);
  }
  await keepLogs(path, checked);
  return checked;
}

function toOpenError(directory: string, cause: unknown): unknown {
  if (isLockedError(cause)) return lockedError(directory, cause);
  // The store has just seen these files. LevelDB ignores errors in looking for them, so this is no damage.
  if (!/missing files|does not exist \(create_if_missing/.test(rootMessageOf(cause))) return cause;
  const what = `LevelDB could not read the store's directory: ${rootMessageOf(cause)}`;
  return new StoreError(directory, { code: "FAILED", what, cause });
}

function unreadLogError(directory: string): StoreError {
  const what = "LevelDB could not read its log, and opened the store without the latest writes";
  const next =
    "check the limit on open files and the disk's health, then restart the process with this release; the log was " +
    "kept, and no acknowledged write is lost. LevelDB's file LOG may name the cause.";
  return new StoreError(directory, { code: "FAILED", what, next });
}
