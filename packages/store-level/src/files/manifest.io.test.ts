import { copyFile, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  batchOf,
  createTestStore,
  registerAt,
  requireDefined,
  scratchDirectory,
  storeErrorOf,
} from "../level-store.test-support.ts";
import { readCurrentManifest } from "./check.ts";
import { encodeVarint } from "./log-batch.ts";
import { encodeLogRecord } from "./log-file.ts";
import { fileName } from "./names.ts";

const repeatedTable = fileName(900, "ldb");

/** A closed store with a table and a log, whose manifest ends in a second flush of that table after `gap`. */
async function createStoreWithRepeatedFlush(gap: Buffer): Promise<{ directory: string; log: string }> {
  const directory = await scratchDirectory();
  for (const number of [1, 2]) {
    const store = createTestStore(directory);
    await store.open();
    await store.write(batchOf([[`key ${number}`, registerAt(number, 10)]], number));
    await store.close();
  }
  const { file, logNumber, tables } = await readCurrentManifest(directory);
  const { name, size, smallest } = requireDefined(tables.at(0));
  await copyFile(join(directory, name), join(directory, repeatedTable));
  const bound = [encodeVarint(smallest.length), smallest];
  const flush = Buffer.concat([...[2, logNumber, 7, 0, 900, size].map(encodeVarint), ...bound, ...bound]);
  const entry = encodeLogRecord(file.end + gap.length, flush);
  await writeFile(join(directory, file.name), Buffer.concat([gap, entry]), { flag: "a" });
  return { directory, log: fileName(logNumber, "log") };
}

describe.each([
  ["is complete", Buffer.alloc(0)],
  ["is torn", encodeLogRecord(0, Buffer.alloc(60, 2)).subarray(0, 30)],
])("a flush that was repeated after an entry that %s", (_, gap) => {
  it("is dropped from the manifest", async () => {
    const { directory } = await createStoreWithRepeatedFlush(gap);
    for (let start = 0; start < 2; start++) {
      const store = createTestStore(directory);
      expect((await store.open()).sequence).toBe(2);
      expect(await readdir(directory)).not.toContain(repeatedTable);
      expect(await store.get(["key 1", "key 2"])).toEqual([registerAt(1, 10), registerAt(2, 10)]);
      await store.close();
    }
  });

  it("is damage if a file of the earlier state is gone, and nothing is changed", async () => {
    const { directory, log } = await createStoreWithRepeatedFlush(gap);
    const manifest = join(directory, (await readCurrentManifest(directory)).file.name);
    const before = await readFile(manifest);
    await rm(join(directory, log));
    const error = await storeErrorOf(createTestStore(directory).open());
    expect(error).toMatchObject({ code: "CORRUPT", item: expect.stringContaining("MANIFEST") });
    expect(await readFile(manifest)).toEqual(before);
    expect(await readdir(directory)).toContain(repeatedTable);
  });
});
