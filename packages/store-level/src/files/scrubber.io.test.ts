import { copyFile, readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { batchOf, requireDefined, registerAt, scratchDirectory, createTestStore } from "../level-store.test-support.ts";
import { Scrubber } from "./scrubber.ts";

/** A closed store with two tables. */
async function createStoreWithTables(): Promise<{
  readonly directory: string;
  readonly tables: readonly [string, string];
}> {
  const directory = await scratchDirectory();
  for (let number = 1; number <= 3; number++) {
    const store = createTestStore(directory);
    await store.open();
    await store.write(batchOf([[`key ${number}`, registerAt(number, 300_000)]], number));
    await store.close();
  }
  const [first, second] = (await readdir(directory)).filter((name) => name.endsWith(".ldb")).toSorted();
  return { directory, tables: [requireDefined(first), requireDefined(second)] };
}

async function flipBit(file: string): Promise<void> {
  const bytes = await readFile(file);
  bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1;
  await writeFile(file, bytes);
}

describe("background table verification (Scrubber)", () => {
  it("detects corruption in a table that no client reads", async () => {
    const { directory, tables } = await createStoreWithTables();
    const scrubber = new Scrubber(directory, tables);
    for (let turn = 0; turn < 5; turn++) await scrubber.checkNext();
    await flipBit(join(directory, tables[1]));
    const checkAllTables = async () => {
      for (let turn = 0; turn < 3; turn++) await scrubber.checkNext();
    };
    await expect(checkAllTables()).rejects.toMatchObject({ name: "FileDamage", file: tables[1] });
  });

  it("returns to old tables although a new one appears before every check", async () => {
    const { directory, tables } = await createStoreWithTables();
    const scrubber = new Scrubber(directory, tables);
    await scrubber.checkNext();
    await flipBit(join(directory, tables[0]));
    const checkWhileWriting = async () => {
      for (let turn = 0; turn < 5; turn++) {
        await copyFile(join(directory, tables[1]), join(directory, `00010${turn}.ldb`));
        await scrubber.checkNext();
      }
    };
    await expect(checkWhileWriting()).rejects.toMatchObject({ name: "FileDamage", file: tables[0] });
  });

  it("ignores errors in a table that has never passed a check, because LevelDB may still be writing it", async () => {
    const { directory, tables } = await createStoreWithTables();
    const original = await readFile(join(directory, tables[1]));
    await writeFile(join(directory, tables[1]), original.subarray(0, 1000));
    const scrubber = new Scrubber(directory, [tables[0]]);
    for (let turn = 0; turn < 3; turn++) await scrubber.checkNext();
    await writeFile(join(directory, tables[1]), original);
    for (let turn = 0; turn < 3; turn++) await scrubber.checkNext();
    await flipBit(join(directory, tables[1]));
    await expect(scrubber.checkNext().then(() => scrubber.checkNext())).rejects.toMatchObject({ file: tables[1] });
  });
});
