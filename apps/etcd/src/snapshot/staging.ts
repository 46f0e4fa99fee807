import { createReadStream, existsSync, readFileSync } from "node:fs";
import { mkdir, open, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isHousekeepingEntry } from "@quorate/primitives";
import { type SnapshotFile, readBlocks } from "./file.ts";

/** The flags of `snapshot restore` that describe the new cluster. As in etcd, they override those of the first start. */
export interface StagedSettings {
  readonly name?: string | undefined;
  readonly initialCluster?: string | undefined;
  readonly initialClusterToken?: string | undefined;
  readonly initialAdvertisePeerUrls?: string | undefined;
  /** The cluster that the snapshot was taken from, if the file records it. */
  readonly sourceCluster?: string | undefined;
}

// The folder appears and disappears by renaming, so it is complete whenever it exists.
const [staged, partial, discarded] = ["restore", "restore.partial", "restore.discarded"];
const [snapshotName, settingsName, claimName] = ["snapshot", "settings.json", "claimed"];

/** Copies a snapshot into an empty data directory, for the member's first start. */
export async function stageSnapshot(file: SnapshotFile, dataDir: string, settings: StagedSettings): Promise<void> {
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  if ((await readdir(dataDir)).some((name) => name !== partial && !isHousekeepingEntry(name)))
    throw new Error(`the data directory ${dataDir} is not empty; move it away, or choose another --data-dir`);
  const folder = join(dataDir, partial);
  const path = join(folder, snapshotName);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFile(path, createReadStream(file.path), { mode: 0o600, flush: true });
  await readBlocks({ ...file, path }, () => undefined);
  await writeFile(join(folder, settingsName), JSON.stringify({ ...settings, sourceCluster: file.cluster }), {
    mode: 0o600,
    flush: true,
  });
  await syncDirectory(folder);
  await rename(folder, join(dataDir, staged));
  for (const directory of [dataDir, dirname(dataDir)]) await syncDirectory(directory);
}

/** The path of the staged snapshot, if any. Throws if staging was interrupted, so that the member does not start empty. */
export function findStaged(dataDir: string): string | undefined {
  if (existsSync(join(dataDir, partial)))
    throw new Error(`the restore into ${dataDir} did not finish; run "quorate-etcd snapshot restore" again`);
  return existsSync(join(dataDir, staged)) ? join(dataDir, staged, snapshotName) : undefined;
}

/** Undefined if no snapshot is staged. */
export function readStagedSettings(dataDir: string): StagedSettings | undefined {
  if (findStaged(dataDir) === undefined) return undefined;
  return JSON.parse(readFileSync(join(dataDir, staged, settingsName), "utf8")) as StagedSettings;
}

/**
 * Records that the store which is about to be created belongs to the staged snapshot. Returns false if the directory
 * has a store that was created without it.
 */
export async function claimStaged(dataDir: string, hasStore: boolean): Promise<boolean> {
  const claim = join(dataDir, staged, claimName);
  if (hasStore) return existsSync(claim);
  await writeFile(claim, "", { mode: 0o600, flush: true });
  await syncDirectory(dirname(claim));
  return true;
}

/** Removes the staged snapshot, or whatever an interrupted removal has left. */
export async function discardStaged(dataDir: string): Promise<void> {
  if (findStaged(dataDir) !== undefined) {
    await rename(join(dataDir, staged), join(dataDir, discarded));
    await syncDirectory(dataDir);
  }
  await rm(join(dataDir, discarded), { recursive: true, force: true });
}

export async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path);
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
