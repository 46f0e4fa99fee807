import { link, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Change, Database } from "../leveldb/database.ts";
import { appendRecords } from "./append.ts";
import type { DatabaseFiles, Log } from "./check.ts";
import { decodeLogBatch } from "./log-batch.ts";
import { encodeLogNumberEdit } from "./manifest.ts";
import { fileName, keptFilePattern, keptSuffix } from "./names.ts";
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
export async function keepLogs(directory: string, logs: readonly Log[]): Promise<void> {
  const isChanged = await removeKeptFiles(directory);
  const used = logs.filter(({ records }) => records.length > 0);
  for (const { name } of used) await addName(directory, name, name + keptSuffix);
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

/**
 * Whether the open database has the batches of the logs. An error makes LevelDB drop the rest of a log, so for a single
 * log it is enough to compare the last batch that stores a record, which includes its own sequence number.
 */
export async function hasRecoveredLogs(database: Database, logs: readonly Log[]): Promise<boolean> {
  const used = logs.filter(({ records }) => records.length > 0);
  const batches = used.flatMap(({ records }) => records);
  const storesRecord = (batch: Buffer): boolean => decodeLogBatch(batch).some(([, record]) => record !== undefined);
  const first = used.length > 1 ? 0 : Math.max(0, batches.findLastIndex(storesRecord));
  const newest = new Map<string, Change>();
  for (const batch of batches.slice(first)) {
    for (const change of decodeLogBatch(batch)) newest.set(change[0].toString("latin1"), change);
  }
  const changes = [...newest.values()];
  for (let at = 0; at < changes.length; at += keysPerGet) {
    const part = changes.slice(at, at + keysPerGet);
    const found = await database.get(part.map(([key]) => key));
    if (!part.every(([, record], index) => isSameRecord(record, found[index]))) return false;
  }
  return true;
}

const keysPerGet = 64;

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
