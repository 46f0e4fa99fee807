import { readdir } from "node:fs/promises";
import { expect } from "vitest";
import { openLevelStore } from "../index.ts";
import { batchOf, registerAt, scratchDirectory, withDatabase } from "../level-store.test-support.ts";

export const batches = 12;

/** A closed store whose registers fill several tables. */
export async function createStoreWithTables(): Promise<string> {
  const directory = await scratchDirectory();
  const store = openLevelStore({ directory });
  await store.open();
  for (let number = 1; number <= batches; number++) {
    const registers = Array.from(
      { length: 10 },
      (_, at) => [`${number + 10}/${at}`, registerAt(number, 80_000)] as const,
    );
    await store.write(batchOf(registers, 10 * number));
  }
  await store.close();
  await withDatabase(directory, async (database) => {
    const classic = database as unknown as { compactRange(start: Buffer, end: Buffer): Promise<void> };
    await classic.compactRange(Buffer.of(0), Buffer.of(255));
  });
  const tables = (await readdir(directory)).filter((name) => name.endsWith(".ldb"));
  expect(tables.length).toBeGreaterThan(3);
  return directory;
}
