import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import type { StoreHead } from "@quorate/replica";
import { Level } from "level";
import { lockedError, isLockedError, syncDirectory } from "./directory.ts";
import { type Database, readHead } from "./records/head.ts";
import { DirectoryMonitor } from "./directory-monitor.ts";
import { flushMemtable } from "./disk-space/reclaim.ts";
import { OverwriteCounter } from "./overwrite-counter.ts";
import type { Change, RecordCodec } from "./records/record.ts";
import type { DiskPlan } from "./disk-space/reserve.ts";
import { removeFailedBatchMarkers, writeFailedBatchMarker } from "./disk-space/failed-write-marker.ts";

export interface EngineOptions {
  /** The directory as configured. */
  readonly directory: string;
  /** The real path of the directory. */
  readonly path: string;
  readonly plan: DiskPlan;
  readonly writeBufferBytesMax: number | undefined;
}

/**
 * The number of tables that LevelDB keeps open and memory-mapped. Their cached pages count toward the process's memory.
 */
const openFilesMax = 256;

type EngineParts = Pick<Engine, "database" | "monitor" | "head" | "codec">;

/** An open LevelDB instance on a store's files. */
export class Engine {
  readonly database: Database;
  readonly monitor: DirectoryMonitor;
  readonly head: StoreHead;
  readonly codec: RecordCodec;
  /** The open snapshots. A compaction cannot discard the values that they hold. */
  readonly snapshots: Set<object> = new Set();
  readonly #path: string;
  /** On macOS, LevelDB's sync only reaches the drive's cache. A Node.js sync of any file flushes the whole cache. */
  readonly #drive: FileHandle | undefined;
  readonly #overwrites: OverwriteCounter;
  #isFlushing = false;

  private constructor(path: string, parts: EngineParts, drive: FileHandle | undefined, writeBufferBytes: number) {
    this.#overwrites = new OverwriteCounter(writeBufferBytes);
    this.#path = path;
    this.database = parts.database;
    this.monitor = parts.monitor;
    this.head = parts.head;
    this.codec = parts.codec;
    this.#drive = drive;
  }

  /** Opens the database. The caller must have verified its files with `inspectDirectory`. */
  static async open({ directory, path, plan, writeBufferBytesMax }: EngineOptions): Promise<Engine> {
    const { writeBufferBytes, tableBytesMax } = plan;
    const writeBufferSize = Math.min(writeBufferBytes, writeBufferBytesMax ?? writeBufferBytes);
    // Records of this size compress poorly, and the file checks then need no decompressor.
    const database: Database = new Level(path, {
      keyEncoding: "buffer",
      valueEncoding: "buffer",
      compression: false,
      writeBufferSize,
      maxFileSize: tableBytesMax,
      maxOpenFiles: openFilesMax,
    });
    try {
      await database.open();
      await removeFailedBatchMarkers(path);
      // LevelDB renames CURRENT into place without syncing the directory.
      await syncDirectory(path);
      const monitor = await DirectoryMonitor.create(directory, path);
      const { head, codec } = await readHead(database, directory);
      const drive = process.platform === "darwin" ? await open(join(path, "CURRENT"), "r") : undefined;
      return new Engine(path, { database, monitor, head, codec }, drive, writeBufferSize);
    } catch (error) {
      await database.close();
      throw isLockedError(error) ? lockedError(directory, error) : error;
    }
  }

  /** Writes the changes atomically and durably. */
  async write(changes: readonly Change[]): Promise<void> {
    // A chained batch is ten times cheaper to pass to LevelDB than an array of operations.
    const chained = this.database.batch();
    for (const [key, record] of changes) {
      if (record === undefined) chained.del(key);
      else chained.put(key, record);
    }
    await this.withFailureMarker(changes.length, () => chained.write({ sync: true }));
    await this.#drive?.sync();
    this.monitor.checkLock();
  }

  /** Counts a written batch, and flushes the memtable in the background if most of it has been overwritten. */
  flushIfOverwritten(records: number, bytes: number, liveRecords: number): void {
    if (!this.#overwrites.add(records, bytes, liveRecords, performance.now()) || this.#isFlushing) return;
    this.#isFlushing = true;
    // Errors are ignored here, because the next write batch reports them.
    void flushMemtable(this.database)
      .catch(() => undefined)
      .finally(() => (this.#isFlushing = false));
  }

  /** Runs `write`, which writes at most `operations` operations per batch, and leaves a marker if it fails. */
  async withFailureMarker<Result>(operations: number, write: () => Promise<Result>): Promise<Result> {
    try {
      return await write();
    } catch (error) {
      try {
        writeFailedBatchMarker(this.#path, operations);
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
