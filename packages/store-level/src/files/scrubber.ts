import { link, readdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { auditTables } from "./audit.ts";
import { readCurrentManifest } from "./check.ts";
import { FileDamage } from "./damage.ts";
import { removeKeptFiles } from "./kept-logs.ts";
import type { Table } from "./manifest.ts";
import { keptSuffix } from "./names.ts";
import { openTableFile } from "./table-file.ts";

/** A pass reads 16 MiB per second, in steps that block the event loop for less than a millisecond. */
const bytesPerMs = (16 * 1024 ** 2) / 1000;
const chunkBytes = 256 * 1024;

/** The pause after a pass, as a multiple of the time that its reads take, and the shortest pause. */
const pauseFactor = 10;
const pauseMsMin = 60_000;

/**
 * Repeatedly audits the tables of an open store. LevelDB does not verify them: it may miss a key in a corrupt table, and
 * a compaction makes that loss permanent.
 */
export class Scrubber {
  readonly #path: string;
  readonly #hasSpace: () => boolean;
  readonly #stopping = new AbortController();
  #dueMs = performance.now() + pauseMsMin;
  #pass: Promise<unknown> = Promise.resolve();

  /** `hasSpace` tells whether the disk has room for tables that LevelDB has deleted. */
  constructor(path: string, hasSpace: () => boolean) {
    this.#path = path;
    this.#hasSpace = hasSpace;
  }

  /** Runs a pass if one is due. Call it periodically. Rejects with a FileDamage, or with the error of a read. */
  async runIfDue(): Promise<void> {
    if (performance.now() < this.#dueMs || this.#stopping.signal.aborted) return;
    this.#dueMs = Number.POSITIVE_INFINITY;
    const pass = this.#runPass();
    this.#pass = pass.catch(() => undefined);
    let bytes = 0;
    try {
      bytes = await pass;
    } finally {
      this.#dueMs = performance.now() + Math.max(pauseMsMin, (pauseFactor * bytes) / bytesPerMs);
    }
  }

  /** Ends the current pass, and starts no other. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#pass;
  }

  /** Resolves with the number of bytes checked, which is 0 if the pass was interrupted. */
  async #runPass(): Promise<number> {
    const tables = await this.#readLiveTables();
    try {
      // The digest covers one set of tables, so the pass must keep those that a compaction replaces meanwhile.
      const isKept = this.#hasSpace() && (await this.#keep(tables));
      const { mismatch } = await auditTables(tables, {
        chunkBytes,
        open: (table) => this.#open(table, isKept),
        pace: (bytes) => this.#pace(bytes, isKept),
      });
      if (mismatch !== undefined) throw mismatch;
      return tables.reduce((sum, { size }) => sum + size, 0);
    } catch (error) {
      if (error instanceof Interruption || this.#stopping.signal.aborted) return 0;
      throw error;
    } finally {
      await removeKeptFiles(this.#path);
    }
  }

  async #readLiveTables(): Promise<readonly Table[]> {
    return (await readCurrentManifest(this.#path, await readdir(this.#path))).tables;
  }

  /** Resolves to false if a table is gone already, or the file system has no hard links. */
  async #keep(tables: readonly Table[]): Promise<boolean> {
    try {
      for (const { name } of tables) await link(join(this.#path, name), join(this.#path, name + keptSuffix));
      return true;
    } catch {
      await removeKeptFiles(this.#path);
      return false;
    }
  }

  async #open(table: Table, isKept: boolean): ReturnType<typeof openTableFile> {
    try {
      return await openTableFile(this.#path, table, isKept ? keptSuffix : "");
    } catch (error) {
      if (!(error instanceof FileDamage)) throw error;
      // Somebody may have removed the second name, and a compaction may have removed the table.
      if (isKept) return await this.#open(table, false);
      throw (await this.#readLiveTables()).some(({ name }) => name === table.name) ? error : new Interruption();
    }
  }

  async #pace(bytes: number, isKept: boolean): Promise<void> {
    if (isKept && !this.#hasSpace()) throw new Interruption();
    await sleep(bytes / bytesPerMs, undefined, { ref: false, signal: this.#stopping.signal });
  }
}

/** Ends a pass without a result. */
class Interruption extends Error {}
