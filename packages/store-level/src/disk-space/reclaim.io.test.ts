import { randomBytes } from "node:crypto";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { scratchDirectory, withDatabase } from "../level-store.test-support.ts";
import { RecordCodec } from "../records/record.ts";
import { encodeBatch } from "../write-batch.ts";
import { SpaceReclaimer, flushMemtable, tablesInUse } from "./reclaim.ts";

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

it("reclaims deleted index records while space is low", async () => {
  const directory = await scratchDirectory();
  await withDatabase(directory, async (database) => {
    const [codec, reclaimer] = [new RecordCodec(Buffer.alloc(8)), new SpaceReclaimer()];
    const context = { codec, reclaimer, reserve: { spaceState: "low" }, hasIndexGuards: true } as const;
    for (const value of [randomBytes(100_000).toString("hex"), undefined]) {
      const batch = { registers: [], meta: [], index: [["entry", value]], counter: 0, registersTotal: 0 } as const;
      for (const [key, record] of encodeBatch(context, 1, batch).changes)
        await (record === undefined ? database.del(key) : database.put(key, record));
      await flushMemtable(database);
    }
    expect(await tableBytes(directory)).toBeGreaterThan(100_000);
    await eventually(async () =>
      expect(await reclaimer.run(database, () => true).then(() => tableBytes(directory))).toBeLessThan(10_000),
    );
  });
});
