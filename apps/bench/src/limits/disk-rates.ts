import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { createTempDirectory } from "@quorate/harness";
import { Level } from "level";

/** The batch sizes to measure. */
export const BATCHES: readonly number[] = [64, 256, 1024];

const KEYS = 1_000_000;

/** Measures sequential synced writes per second. */
export async function measureSyncRate(valueBytes: number, measureMs: number): Promise<number> {
  const { path: folder, remove } = createTempDirectory("sync");
  const file = openSync(join(folder, "file"), "a");
  try {
    const bytes = Buffer.alloc(valueBytes, 1);
    const startedAt = performance.now();
    let count = 0;
    // Blocking is harmless: this process has nothing else to do meanwhile.
    for (; performance.now() - startedAt < measureMs; count++) {
      writeSync(file, bytes);
      fdatasyncSync(file);
    }
    return (count * 1_000) / (performance.now() - startedAt);
  } finally {
    closeSync(file);
    remove();
  }
}

/** Measures LevelDB puts per second in sequential synced batches of `size`. */
export async function measureBatchRate(size: number, valueBytes: number, measureMs: number): Promise<number> {
  const { path: folder, remove } = createTempDirectory("level");
  const level = new Level<string, Buffer>(join(folder, "level"), { valueEncoding: "buffer" });
  try {
    await level.open();
    const value = Buffer.alloc(valueBytes, 1);
    const startedAt = performance.now();
    let count = 0;
    for (; performance.now() - startedAt < measureMs; count += size) {
      const from = count;
      const puts = Array.from({ length: size }, (_, index) => ({
        type: "put" as const,
        key: `key/${((from + index) * 7_919) % KEYS}`,
        value,
      }));
      await level.batch(puts, { sync: true });
    }
    return (count * 1_000) / (performance.now() - startedAt);
  } finally {
    await level.close();
    remove();
  }
}
