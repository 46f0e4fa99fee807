import { link, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Change, Database } from "../leveldb/database.ts";
import { appendRecords } from "./append.ts";
import { type DatabaseFiles, type Log, readCurrentManifest } from "./check.ts";
import { decodeLogBatch } from "./log-batch.ts";
import { encodeLogNumberEdit } from "./manifest.ts";
import { fileName, keptFilePattern, keptLogSuffix } from "./names.ts";
import { syncDirectory } from "./sync-directory.ts";

/*
 * If LevelDB cannot open or read a log during its recovery, it continues without the batches and deletes the log. So
 * each log has a second name until the store has seen its batches in the open database (R53).
 */

/** Makes LevelDB replay the logs of which only the second name is left. Resolves to false if there are none. */
export async function restoreKeptLogs(directory: string, { manifest, logs }: DatabaseFiles): Promise<boolean> {
  const kept = logs.filter(({ number }) => number < manifest.logNumber);
  if (kept[0] === undefined) return false;
  for (const { name, number } of kept) await addName(directory, name, fileName(number, "log"));
  await syncDirectory(directory);
  await appendRecords(directory, manifest.file, [encodeLogNumberEdit(kept[0].number)]);
  return true;
}

/** Durably gives each log its second name. */
export async function keepLogs(directory: string, { manifest, logs }: DatabaseFiles): Promise<void> {
  const isChanged = await removeKeptFiles(directory);
  const used = logs.filter(({ records }) => records.length > 0);
  for (const { name } of used) await addName(directory, name, name + keptLogSuffix(manifest.nextFileNumber));
  if (isChanged || used.length > 0) await syncDirectory(directory);
}

/** Removes the second names of logs and tables, the oldest first. Resolves to false if there were none. */
export async function removeKeptFiles(directory: string): Promise<boolean> {
  const names = (await readdir(directory)).filter((name) => keptFilePattern.test(name));
  for (const name of names.toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))) {
    await rm(join(directory, name), { force: true });
  }
  return names.length > 0;
}

/** Whether the open database has the batches of the logs. An error makes LevelDB drop the rest of a log. */
export async function hasRecoveredLogs(
  directory: string,
  database: Database,
  { logs, nextSequence }: DatabaseFiles,
): Promise<boolean> {
  // Only this reveals the loss of a healing batch, which rewrites a record that a get may find anyway.
  const { lastSequence } = await readCurrentManifest(directory);
  if (lastSequence < nextSequence - 1) return false;
  const changes = findLastChanges(logs.filter(({ records }) => records.length > 0));
  for (let at = 0; at < changes.length; at += keysPerGet) {
    const part = changes.slice(at, at + keysPerGet);
    const found = await database.get(part.map(([key]) => key));
    if (!part.every(([, record], index) => isSameRecord(record, found[index]))) return false;
  }
  return true;
}

const keysPerGet = 64;

/** A write can leave a record as it was, so one is not enough to tell. Comparing all would take seconds. */
const comparedRecords = 256;

/** Returns the last changes of each log that no later change overwrites. */
function findLastChanges(logs: readonly Log[]): readonly Change[] {
  const changes: Change[] = [];
  const overwritten = new Set<string>();
  for (const log of logs.toReversed()) {
    let left = comparedRecords;
    for (const batch of log.records.toReversed()) {
      if (left === 0 && log === logs[0]) break;
      for (const [key, record] of decodeLogBatch(batch).toReversed()) {
        const { size } = overwritten;
        if (overwritten.add(key.toString("latin1")).size === size || left === 0) continue;
        changes.push([key, record]);
        if (record !== undefined) left--;
      }
    }
  }
  return changes;
}

function isSameRecord(a: Buffer | undefined, b: Buffer | undefined): boolean {
  return a === undefined || b === undefined ? a === b : a.equals(b);
}

async function addName(directory: string, name: string, newName: string): Promise<void> {
  const [from, to] = [join(directory, name), join(directory, newName)];
  await rm(to, { force: true });
  try {
    await link(from, to);
  } catch {
    // Some file systems have no hard links.
    await writeFile(to, await readFile(from), { flush: true });
  }
}
