import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { scratchDirectory, withDatabase } from "../level-store.test-support.ts";
import { SpaceReclaimer, tablesInUse } from "./reclaim.ts";

async function tableBytes(directory: string): Promise<number> {
  const tables = (await readdir(directory)).filter((name) => name.endsWith(".ldb"));
  const sizes = await Promise.all(tables.map(async (name) => (await stat(join(directory, name))).size));
  return sizes.reduce((sum, size) => sum + size, 0);
}

it("deletes obsolete tables that an open iterator was using during their compaction", async () => {
  const directory = await scratchDirectory();
  await withDatabase(directory, async (database) => {
    const keys = Array.from({ length: 50 }, (_, index) => Buffer.from(`key ${index}`));
    for (const key of keys) await database.put(key, Buffer.alloc(200_000, 1));
    const reclaimer = new SpaceReclaimer();
    for (const key of keys) {
      await database.del(key);
      reclaimer.recordGarbage(key);
    }
    const read = database.iterator();
    await read.next();
    await eventually(async () =>
      expect(await reclaimer.run(database, () => true).then(() => tablesInUse(database))).toBe(0),
    );
    expect(await tableBytes(directory)).toBeGreaterThan(0);
    await read.close();
    await eventually(async () =>
      expect(await reclaimer.deleteObsoleteTables(database, directory).then(() => tableBytes(directory))).toBe(0),
    );
  });
});
