import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import type { StoreHead } from "@quorate/replica";
import { Level } from "level";
import { lockedError, saysLocked, syncDirectory } from "./directory.ts";
import { type Database, readHead } from "./records/head.ts";
import { DirectoryMonitor } from "./directory-monitor.ts";
import type { RecordCodec } from "./records/record.ts";
import type { DiskPlan } from "./disk-space/reserve.ts";
import { forgetUnwritten, noteUnwritten } from "./disk-space/unwritten.ts";

/** What is put under a key; undefined where it is deleted. */
export type Change = readonly [key: Buffer, record: Buffer | undefined];

export interface EngineOptions {
  /** As it was given. */
  readonly directory: string;
  /** Where that leads. */
  readonly path: string;
  readonly plan: DiskPlan;
  readonly writeBufferBytesMax: number | undefined;
}

/** Tables that LevelDB keeps open, and mapped: pages of the kernel's cache, which count as the process's memory. */
const openFilesMax = 256;

/** LevelDB on the files of a store, from when it opens them until it closes them. */
export class Engine {
  readonly database: Database;
  readonly monitor: DirectoryMonitor;
  readonly head: StoreHead;
  readonly codec: RecordCodec;
  readonly #path: string;
  /**
   * On macOS LevelDB's sync ends at the drive's own memory. That of Node.js has the drive write down everything it was
   * given, whichever file of it is synced.
   */
  readonly #drive: FileHandle | undefined;

  private constructor(
    path: string,
    parts: Pick<Engine, "database" | "monitor" | "head" | "codec">,
    drive: FileHandle | undefined,
  ) {
    this.#path = path;
    this.database = parts.database;
    this.monitor = parts.monitor;
    this.head = parts.head;
    this.codec = parts.codec;
    this.#drive = drive;
  }

  /** Opens files that were checked. */
  static async open({ directory, path, plan, writeBufferBytesMax }: EngineOptions): Promise<Engine> {
    const { writeBufferBytes, tableBytesMax } = plan;
    // Without compression the checks of the files need no decompressor, and records of this size gain little.
    const database: Database = new Level(path, {
      keyEncoding: "buffer",
      valueEncoding: "buffer",
      compression: false,
      writeBufferSize: Math.min(writeBufferBytes, writeBufferBytesMax ?? writeBufferBytes),
      maxFileSize: tableBytesMax,
      maxOpenFiles: openFilesMax,
    });
    try {
      await database.open();
      await forgetUnwritten(path);
      // LevelDB renames CURRENT into place without syncing the directory.
      await syncDirectory(path);
      const monitor = await DirectoryMonitor.of(directory, path);
      const { head, codec } = await readHead(database, directory);
      const drive = process.platform === "darwin" ? await open(join(path, "CURRENT"), "r") : undefined;
      return new Engine(path, { database, monitor, head, codec }, drive);
    } catch (error) {
      await database.close();
      throw saysLocked(error) ? lockedError(directory, error) : error;
    }
  }

  /** Writes all of it at once, durably. */
  async write(changes: readonly Change[]): Promise<void> {
    // A batch of LevelDB's own, filled record by record: an array of operations costs ten times as much to hand over.
    const chained = this.database.batch();
    for (const [key, record] of changes) {
      if (record === undefined) chained.del(key);
      else chained.put(key, record);
    }
    await this.noted(changes.length, () => chained.write({ sync: true }));
    await this.#drive?.sync();
    this.monitor.checkLock();
  }

  /** Runs what writes at most so many operations at a time, and notes it if that fails. */
  async noted<Result>(operations: number, write: () => Promise<Result>): Promise<Result> {
    try {
      return await write();
    } catch (error) {
      try {
        noteUnwritten(this.#path, operations);
      } catch {
        // Without the note the next start may find the store damaged; the error itself says more.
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
