import { closeSync, fsyncSync, openSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";

const pattern = /^UNWRITTEN-(\d+)$/;

/**
 * Records that a batch of `operations` operations failed. LevelDB has still advanced its sequence number and may write
 * it to the manifest on close, so the next start would see a truncated log. The marker is an empty file, because the
 * disk is usually full.
 */
export function writeFailedBatchMarker(path: string, operations: number): void {
  closeSync(openSync(join(path, `UNWRITTEN-${operations}`), "w"));
  if (process.platform === "win32") return;
  const directory = openSync(path, "r");
  fsyncSync(directory);
  closeSync(directory);
}

/**
 * Returns how many operations LevelDB may have counted that never reached its log, according to the markers among
 * `names`.
 */
export function failedOperationsIn(names: readonly string[]): number {
  return Math.max(0, ...names.map((name) => Number(pattern.exec(name)?.[1] ?? 0)));
}

/** Removes the markers once LevelDB has started a new log. From then on, no operation may be missing. */
export async function removeFailedBatchMarkers(path: string): Promise<void> {
  for (const name of await readdir(path)) if (pattern.test(name)) await rm(join(path, name), { force: true });
}
