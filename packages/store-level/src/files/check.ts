import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { failedOperationsIn } from "../disk-space/failed-write-marker.ts";
import { type MisplacedVersion, auditTables } from "./audit.ts";
import { FileDamage } from "./damage.ts";
import { batchHeaderBytes, operationsInBatch, sequenceOfBatch } from "./log-batch.ts";
import { type LogFile, readLogFile } from "./log-file.ts";
import { type Manifest, type Table, readManifest } from "./manifest.ts";
import { fileName, keptLogSuffix, manifestNumberOf } from "./names.ts";
import { openTableFile } from "./table-file.ts";
import type { Chunk } from "./table.ts";
import { mayBeLaterBatch } from "./torn-batch.ts";

/** The verified files of a closed database. */
export interface DatabaseFiles {
  readonly manifest: Manifest;
  /** The logs that LevelDB must replay, oldest first. */
  readonly logs: readonly Log[];
  /** LevelDB's sequence number for the next operation in the logs. */
  readonly nextSequence: number;
  /** By key, in Latin-1. Empty unless the tables were read. */
  readonly misplaced: ReadonlyMap<string, MisplacedVersion>;
  /** No record in the tables is larger, because a block holds whole records. Undefined unless the tables were read. */
  readonly largestBlockBytes?: number;
}

export interface Log extends LogFile {
  readonly number: number;
}

const chunkBytes = 1024 ** 2;

/**
 * Verifies the files of a closed LevelDB database (R19), and modifies none. LevelDB itself silently drops corrupt log
 * records, does not verify tables and ignores missing logs. Throws {@link FileDamage} or ForeignDatabase.
 */
export async function checkDatabaseFiles(directory: string): Promise<DatabaseFiles> {
  const files = await checkManifestAndLogs(directory);
  const batches = files.logs.flatMap(({ records }) => records);
  let largestBlockBytes = 0;
  const onChunk = ({ blockSizes }: Chunk): void => {
    for (const size of blockSizes) largestBlockBytes = Math.max(largestBlockBytes, size);
  };
  const source = { open: (table: Table) => openTableFile(directory, table), chunkBytes, onChunk };
  const audit = await auditTables(files.manifest, source);
  // After a failed recovery, the tables can have later batches without earlier ones until the logs are replayed.
  const isReplayed = batches[0] !== undefined && sequenceOfBatch(batches[0]) <= audit.lastSequence;
  if (audit.mismatch !== undefined && !isReplayed) throw audit.mismatch;
  return { ...files, misplaced: audit.misplaced, largestBlockBytes };
}

/** Like {@link checkDatabaseFiles}, but only checks that the tables exist. */
export async function checkManifestAndLogs(directory: string): Promise<DatabaseFiles> {
  const names = await readdir(directory);
  const manifest = await readCurrentManifest(directory);
  const present = new Set(names);
  const missing = manifest.tables.find(({ name }) => !present.has(name));
  if (missing !== undefined) throw new FileDamage(missing.name, "the table is missing");
  const { logNumber, lastSequence } = manifest;
  const live = await readLogs(directory, names, manifest, "", (number) => number >= logNumber);
  // LevelDB creates a log before its manifest names it, and deletes it only after the manifest names a later one.
  if (logNumber > 0 && live[0]?.number !== logNumber) {
    throw new FileDamage(fileName(logNumber, "log"), "the log is missing");
  }
  const reachesManifest = (next: number): boolean => next + failedOperationsIn(names) > lastSequence;
  const next = checkBatches(live, manifest);
  if (next !== undefined && !reachesManifest(next)) {
    throw new FileDamage(live.findLast(isUsed)?.name ?? "", "the file is truncated");
  }
  const files = { manifest, logs: live, nextSequence: next ?? lastSequence + 1, misplaced: new Map() };
  if (live.some(isUsed)) return files;
  // The last open has not confirmed that LevelDB recovered these. If the newest is gone, it had begun to remove them.
  const suffix = keptLogSuffix(manifestNumberOf(manifest.file.name));
  const kept = await readLogs(directory, names, manifest, suffix, (number) => number < logNumber);
  const nextSequence = checkBatches(kept, manifest);
  const isCurrent = nextSequence !== undefined && reachesManifest(nextSequence);
  return isCurrent ? { ...files, logs: [...kept, ...live], nextSequence } : files;
}

/** Reads the manifest that CURRENT names. */
export async function readCurrentManifest(directory: string): Promise<Manifest> {
  const current = (await readStoreFile(directory, "CURRENT")).toString("latin1");
  if (!/^MANIFEST-\d{6,}\n$/.test(current))
    throw new FileDamage("CURRENT", "it does not contain the name of a manifest file");
  const name = current.trimEnd();
  const bytes = await readStoreFile(directory, name);
  // In an open database, a listing that preceded the read could lack the newest files.
  return readManifest(name, bytes, new Set(await readdir(directory)));
}

async function readLogs(
  directory: string,
  names: readonly string[],
  { lastSequence }: Manifest,
  suffix: string,
  isWanted: (number: number) => boolean,
): Promise<readonly Log[]> {
  const logs: Log[] = [];
  let firstMax = lastSequence + 1;
  for (const name of names.toSorted((a, b) => (Number.parseInt(a, 10) || 0) - (Number.parseInt(b, 10) || 0))) {
    const number = Number.parseInt(name, 10);
    if (name !== fileName(number, "log") + suffix || !isWanted(number)) continue;
    const bytes = await readStoreFile(directory, name);
    const bound = firstMax;
    logs.push({ number, ...readLogFile(name, bytes, (candidate) => mayBeLaterBatch(candidate, bound)) });
    // Each operation takes at least a byte.
    firstMax += bytes.length;
  }
  return logs;
}

/** Whether anything was written to a log. A restart starts a log, which may remain empty. */
export function isUsed({ records, isTorn }: LogFile): boolean {
  return records.length > 0 || isTorn;
}

/** Checks that LevelDB's sequence numbers are consecutive across the logs, and returns the next one. */
function checkBatches(logs: readonly Log[], manifest: Manifest): number | undefined {
  let expected: number | undefined;
  const used = logs.filter(isUsed);
  for (const log of used) {
    const { name, records, isTorn } = log;
    // LevelDB starts a log only after the previous one is synced.
    if (isTorn && log !== used.at(-1)) throw new FileDamage(name, "the file is truncated");
    for (const record of records) {
      if (record.length < batchHeaderBytes) throw new FileDamage(name, "a write batch is too short");
      const sequence = sequenceOfBatch(record);
      const follows = expected === undefined ? sequence <= manifest.lastSequence + 1 : sequence === expected;
      if (!follows) throw new FileDamage(name, `write batches are missing before LevelDB sequence number ${sequence}`);
      expected = sequence + operationsInBatch(record);
    }
  }
  return expected;
}

function readStoreFile(directory: string, file: string): Promise<Buffer> {
  return readFile(join(directory, file)).catch((error: NodeJS.ErrnoException) => {
    throw error.code === "ENOENT" ? new FileDamage(file, "the file is missing") : error;
  });
}
