// @isolated: replaces the clock
import { readFile, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { type StoreError, openLevelStore } from "../index.ts";
import { batchOf, createTestStore, registerAt, requireDefined, scratchDirectory } from "../level-store.test-support.ts";
import { compactAll, withDatabase } from "../level-store.test-support.ts";
import { encodeTextKey, kinds } from "../records/record.ts";
import { Scrubber } from "./scrubber.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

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
  await writeFile(file, bytes, { flag: "r+" });
}

function advanceClock(ms: number): void {
  const now = performance.now() + ms;
  vi.spyOn(performance, "now").mockReturnValue(now);
}

function runPass(scrubber: Scrubber): Promise<void> {
  advanceClock(60_001);
  return scrubber.runIfDue();
}

const keptFiles = async (directory: string) => (await readdir(directory)).filter((name) => name.endsWith(".kept"));

describe("background table verification (Scrubber)", () => {
  it.each([true, false])("detects corruption in a table that no client reads (free space: %s)", async (hasSpace) => {
    const { directory, tables } = await createStoreWithTables();
    const scrubber = new Scrubber(directory, () => hasSpace);
    await runPass(scrubber);
    await flipBit(join(directory, tables[1]));
    advanceClock(59_000);
    await scrubber.runIfDue();
    await expect(runPass(scrubber)).rejects.toMatchObject({ name: "FileDamage", file: tables[1] });
    expect(await keptFiles(directory)).toEqual([]);
  });

  it("detects a missing table", async () => {
    const { directory, tables } = await createStoreWithTables();
    await rm(join(directory, tables[0]));
    await expect(runPass(new Scrubber(directory, () => true))).rejects.toMatchObject({ file: tables[0] });
  });

  it("finishes a pass although a compaction replaces its tables meanwhile", async () => {
    const { directory, tables } = await createStoreWithTables();
    await withDatabase(directory, compactAll);
    await withDatabase(directory, async (database) => {
      // One level of several tables, of which the pass opens the last long after the first.
      const filler = Buffer.alloc(1_000_000);
      for (let count = 0; count < 8; count++) await database.put(Buffer.of(0xc0, count), filler);
      await compactAll(database);
      const last = requireDefined(
        (await readdir(directory))
          .filter((name) => name.endsWith(".ldb"))
          .toSorted()
          .at(-1),
      );
      expect(tables).not.toContain(last);
      await flipBit(join(directory, last));
      const pass = runPass(new Scrubber(directory, () => true)).catch((error: unknown) => error);
      await eventually(async () => expect(await keptFiles(directory)).toContain(`${last}.kept`));
      await rm(join(directory, last));
      expect(await pass).toMatchObject({ file: last, detail: expect.stringContaining("checksum mismatch") });
    });
  });

  it("ignores a table that LevelDB is still writing", async () => {
    const { directory, tables } = await createStoreWithTables();
    await writeFile(join(directory, "000100.ldb"), (await readFile(join(directory, tables[1]))).subarray(0, 1000));
    await expect(runPass(new Scrubber(directory, () => true))).resolves.toBeUndefined();
  });

  it("gives up the tables that it keeps when the disk runs low", async () => {
    const { directory, tables } = await createStoreWithTables();
    await flipBit(join(directory, tables[0]));
    const hasSpace = vi.fn<() => boolean>(() => false).mockReturnValueOnce(true);
    await expect(runPass(new Scrubber(directory, hasSpace))).resolves.toBeUndefined();
    expect(await keptFiles(directory)).toEqual([]);
  });

  it("detects a register that is missing from tables with valid checksums", async () => {
    const { directory } = await createStoreWithTables();
    await withDatabase(directory, async (database) => {
      await database.del(encodeTextKey(kinds.register, "key 1"));
      await compactAll(database);
    });
    await expect(runPass(new Scrubber(directory, () => true))).rejects.toThrow("do not match the digest");
  });

  it("fails an idle store, and reports that", async () => {
    const { directory, tables } = await createStoreWithTables();
    const failure = Promise.withResolvers<StoreError>();
    const store = openLevelStore({ directory, onFailure: failure.resolve });
    onTestFinished(() => store.close());
    await store.open();
    await flipBit(join(directory, tables[0]));
    advanceClock(60_001);
    expect(await failure.promise).toMatchObject({ code: "CORRUPT", item: `file ${tables[0]}` });
    await expect(store.get(["key 3"])).rejects.toBe(await failure.promise);
  });
});
