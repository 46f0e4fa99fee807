import { link } from "node:fs/promises";
import { join } from "node:path";
import { type Audit, auditTables } from "./audit.ts";
import { readCurrentManifest } from "./check.ts";
import { FileDamage } from "./damage.ts";
import { removeKeptFiles } from "./kept-logs.ts";
import type { Table } from "./manifest.ts";
import { keptSuffix } from "./names.ts";
import { type OpenTableFile, openTableFile } from "./table-file.ts";

export interface LiveAuditOptions {
  /** Whether the disk has room for tables that LevelDB has deleted. */
  readonly hasSpace: () => boolean;
  /** Awaited after each chunk is read. */
  readonly pace?: (bytes: number) => Promise<void>;
}

/** Checking this much blocks the event loop for about a millisecond. */
const chunkBytes = 256 * 1024;

class Interruption extends Error {}

/**
 * Audits the tables of an open database. The digest covers one set of tables, so this keeps those that a compaction
 * replaces meanwhile. Resolves with undefined if it needed one that it could not keep.
 */
export async function auditLiveTables(path: string, { hasSpace, pace }: LiveAuditOptions): Promise<Audit | undefined> {
  const manifest = await readCurrentManifest(path);
  const { tables } = manifest;
  try {
    const isKept = hasSpace() && (await keepTables(path, tables));
    return await auditTables(manifest, {
      chunkBytes,
      open: (table) => openLiveTable(path, table, isKept),
      async pace(bytes) {
        if (isKept && !hasSpace()) throw new Interruption();
        await pace?.(bytes);
      },
    });
  } catch (error) {
    if (error instanceof Interruption) return undefined;
    throw error;
  } finally {
    await removeKeptFiles(path);
  }
}

/** Resolves to false if a table is gone already, or the file system has no hard links. */
async function keepTables(path: string, tables: readonly Table[]): Promise<boolean> {
  try {
    for (const { name } of tables) await link(join(path, name), join(path, name + keptSuffix));
    return true;
  } catch {
    await removeKeptFiles(path);
    return false;
  }
}

async function openLiveTable(path: string, table: Table, isKept: boolean): Promise<OpenTableFile> {
  try {
    return await openTableFile(path, table, isKept ? keptSuffix : "");
  } catch (error) {
    if (!(error instanceof FileDamage)) throw error;
    // Somebody may have removed the second name, and a compaction may have removed the table.
    if (isKept) return await openLiveTable(path, table, false);
    throw (await readCurrentManifest(path)).tables.some(({ name }) => name === table.name) ? error : new Interruption();
  }
}
