import { randomBytes } from "node:crypto";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { scratchDirectory } from "../level-store.test-support.ts";
import { RecordCodec } from "../records/record.ts";
import { encodeBatch } from "../write-batch.ts";
import { Database, keysAsBytes } from "../leveldb/database.ts";
import { type CompactRange, SpaceReclaimer } from "./reclaim.ts";

async function tableBytes(directory: string): Promise<number> {
  const tables = (await readdir(directory)).filter((name) => name.endsWith(".ldb"));
  const sizes = await Promise.all(tables.map(async (name) => (await stat(join(directory, name))).size));
  return sizes.reduce((sum, size) => sum + size, 0);
}

async function openDatabase(directory: string): Promise<{ database: Database; compactRange: CompactRange }> {
  const database = await Database.open(
    directory,
    { writeBufferBytes: 4 * 1024 ** 2, tableBytesMax: 2 * 1024 ** 2 },
    true,
  );
  onTestFinished(() => database.close());
  return { database, compactRange: (start, end) => database.compactRange(start, end) };
}

it("deletes obsolete tables that an open iterator was using during their compaction", async () => {
  const directory = await scratchDirectory();
  const { database, compactRange } = await openDatabase(directory);
  const keys = Array.from({ length: 50 }, (_, index) => Buffer.from(`key ${index}`));
  for (const key of keys) await database.write([[key, Buffer.alloc(200_000, 1)]]);
  const reclaimer = new SpaceReclaimer();
  for (const key of keys) {
    await database.write([[key, undefined]]);
    reclaimer.recordGarbage(key);
  }
  const read = await database.openIterator({}, keysAsBytes);
  await eventually(async () =>
    expect(await reclaimer.run(database, () => true, compactRange).then(() => database.tablesInUse)).toBe(0),
  );
  expect(await tableBytes(directory)).toBeGreaterThan(0);
  await read.close();
  await eventually(async () =>
    expect(
      await reclaimer.deleteObsoleteTables(database, directory, compactRange).then(() => tableBytes(directory)),
    ).toBe(0),
  );
});

it("reclaims deleted index records while space is low", async () => {
  const directory = await scratchDirectory();
  const { database, compactRange } = await openDatabase(directory);
  const [codec, reclaimer] = [new RecordCodec(Buffer.alloc(8)), new SpaceReclaimer()];
  const context = { codec, reclaimer, reserve: { spaceState: "low" }, hasIndexGuards: true } as const;
  for (const value of [randomBytes(100_000).toString("hex"), undefined]) {
    const batch = { registers: [], meta: [], index: [["entry", value]], counter: 0, registersTotal: 0 } as const;
    await database.write(encodeBatch(context, 1, batch).changes);
    await database.flush();
  }
  expect(await tableBytes(directory)).toBeGreaterThan(100_000);
  await eventually(async () =>
    expect(await reclaimer.run(database, () => true, compactRange).then(() => tableBytes(directory))).toBeLessThan(
      10_000,
    ),
  );
});
