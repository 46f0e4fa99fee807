import { readFile, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, it } from "vitest";
import { openLevelStore, openStoreCopy } from "./index.ts";
import {
  batchOf,
  requireDefined,
  registerAt,
  scratchDirectory,
  storeErrorOf,
  createTestStore,
  withDatabase,
} from "./level-store.test-support.ts";
import { formatKey, kinds, encodeTextKey } from "./records/record.ts";

/** Names, sizes and times of all files. */
async function describeFiles(directory: string): Promise<readonly string[]> {
  const names = (await readdir(directory)).toSorted();
  const stats = await Promise.all(names.map((name) => stat(join(directory, name), { bigint: true })));
  return names.map((name, index) => `${name} ${stats[index]?.size} ${stats[index]?.mtimeNs}`);
}

describe("openStoreCopy", () => {
  it("lists all registers without modifying the store's directory", async () => {
    const directory = await scratchDirectory();
    const store = openLevelStore({ directory });
    await store.open();
    await store.write({ ...batchOf([["a", registerAt(1, 10)]], 1), meta: [["identity", Uint8Array.of(7)]] });
    await store.close();
    // Reopen the store, so that it has a table file as well as a log.
    const again = openLevelStore({ directory });
    await again.open();
    await again.write(batchOf([["b", registerAt(2, 10)]], 2));
    await again.close();
    const before = await describeFiles(directory);
    const scratch = `${directory}-scratch`;
    const copy = await openStoreCopy(directory, scratch);
    expect(copy.head).toMatchObject({ registers: 2, sequence: 2, meta: new Map([["identity", Uint8Array.of(7)]]) });
    const { entries, last } = await copy.list(undefined, 1, 1_000);
    expect([entries, last]).toEqual([[["a", registerAt(1, 10)]], false]);
    expect(await copy.list("a", 10, 1_000)).toEqual({ entries: [["b", registerAt(2, 10)]], last: true });
    // The store stays locked while the copy is open.
    expect((await storeErrorOf(openLevelStore({ directory }).open())).code).toBe("LOCKED");
    await copy.close();
    expect(await describeFiles(directory)).toEqual(before);
    expect(await stat(scratch).catch(() => "gone")).toBe("gone");
    expect((await createTestStore(directory).open()).registers).toBe(2);
  });

  it("reports the damage and lists the readable registers if a file is corrupt or missing", async () => {
    const directory = await scratchDirectory();
    for (let session = 0; session < 2; session++) {
      const store = openLevelStore({ directory });
      await store.open();
      for (let batch = 0; batch < 10; batch++) {
        const keys = Array.from({ length: 50 }, (_, index) => `${session} ${batch} ${index}`);
        const registers = keys.map((key) => [key, registerAt(1, 100)] as const);
        await store.write(batchOf(registers, 500 * session + 50 * (batch + 1)));
      }
      await store.close();
    }
    for (const file of [/\.ldb$/, /\.log$/, /^CURRENT$/]) {
      const name = (await readdir(directory)).find((each) => file.test(each)) ?? "";
      const bytes = await readFile(join(directory, name));
      if (name === "CURRENT") await rm(join(directory, name));
      else await writeFile(join(directory, name), Buffer.from(bytes).fill(9, 30_000, 30_001));
      const before = await describeFiles(directory);
      const copy = await openStoreCopy(directory, `${directory}-scratch`);
      expect(copy.damage).toMatchObject({ code: "CORRUPT", directory });
      const { entries } = await copy.list(undefined, 2_000, 1e9);
      const intact = entries.filter(([, { value }]) => value !== undefined);
      expect(intact.length, name).toBeGreaterThan(500);
      expect(intact.every(([, register]) => isDeepStrictEqual(register, registerAt(1, 100)))).toBe(true);
      await copy.close();
      expect(await describeFiles(directory)).toEqual(before);
      await writeFile(join(directory, name), bytes);
    }
  });

  it("lists a corrupt register without its value, but rejects a corrupt format record", async () => {
    const directory = await scratchDirectory();
    const store = openLevelStore({ directory });
    await store.open();
    const registers = ["a", "b"].map((key) => [key, registerAt(1, 100)] as const);
    await store.write(batchOf(registers, 2));
    await store.close();
    const corruptRecord = (key: Buffer) =>
      withDatabase(directory, async (database) => {
        const record = requireDefined(await database.get(key));
        await database.put(key, record.fill(9, 8, 10));
      });
    await corruptRecord(encodeTextKey(kinds.register, "a"));
    const copy = await openStoreCopy(directory, `${directory}-scratch`);
    expect(copy.damage).toMatchObject({ code: "CORRUPT", item: 'register "a"' });
    const { entries } = await copy.list(undefined, 10, 1_000);
    await copy.close();
    expect(entries.map(([key, { value }]) => [key, value?.length])).toEqual([
      ["a", undefined],
      ["b", 100],
    ]);
    await corruptRecord(formatKey);
    const error = await storeErrorOf(openStoreCopy(directory, `${directory}-scratch`));
    expect(error).toMatchObject({ code: "CORRUPT", item: "the format record" });
  });

  it("rejects a directory that has no store, and a store that is open", async () => {
    const directory = await scratchDirectory();
    const errorCodeOf = async (path: string) => (await storeErrorOf(openStoreCopy(path, `${directory}-scratch`))).code;
    expect(await errorCodeOf(directory)).toBe("FOREIGN");
    const store = openLevelStore({ directory });
    await store.open();
    const before = await describeFiles(directory);
    expect(await errorCodeOf(directory)).toBe("LOCKED");
    expect(await describeFiles(directory)).toEqual(before);
    await store.close();
  });
});

describe("a multi-batch write", () => {
  it("is discarded on reopen unless its final batch was written", async () => {
    const directory = await scratchDirectory();
    const part = { ...batchOf([["a", registerAt(1, 10)]], 1, 5), isUnfinished: true };
    const crashed = openLevelStore({ directory });
    await crashed.open();
    await crashed.write(part);
    await crashed.close();
    const store = openLevelStore({ directory });
    expect(await store.open()).toMatchObject({ registers: 0, sequence: 0, counter: 0 });
    expect(await store.get(["a"])).toEqual([undefined]);
    await store.write(part);
    await store.write({ ...batchOf([["b", registerAt(2, 10)]], 2, 6), isUnfinished: false, level: 2 });
    await store.close();
    const intact = createTestStore(directory);
    expect(await intact.open()).toMatchObject({ registers: 2, sequence: 2, level: 2 });
    expect(await intact.get(["a", "b"])).toEqual([registerAt(1, 10), registerAt(2, 10)]);
  });
});
