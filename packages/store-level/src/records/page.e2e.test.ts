import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openLevelStore } from "../index.ts";
import {
  batchOf,
  registerAt,
  runNode,
  scratchDirectory,
  storeErrorOf,
  createTestStore,
  withDatabase,
} from "../level-store.test-support.ts";

const index = new URL("../index.ts", import.meta.url).href;
const batches = 12;

/** A closed store whose registers fill several tables. */
async function createStoreWithTables(): Promise<string> {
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

/** Lists a store in a process that is out of file descriptors, and frees some after `freedAfterMs` if that is set. */
async function listWithoutDescriptors(
  directory: string,
  bytesMax: number,
  freedAfterMs: number | undefined,
): Promise<string> {
  const run = runNode(
    `
    import { closeSync, openSync } from "node:fs";
    import { openLevelStore } from ${JSON.stringify(index)};
    const store = openLevelStore({ directory: ${JSON.stringify(directory)} });
    await store.open();
    // LevelDB has the last table open, and goes on there.
    await store.get(["${batches + 10}/9"]);
    const taken = [];
    try {
      for (;;) taken.push(openSync("/dev/null"));
    } catch {}
    const freedAfterMs = ${freedAfterMs};
    if (freedAfterMs !== undefined) setTimeout(() => taken.forEach((descriptor) => closeSync(descriptor)), freedAfterMs);
    let after, count = 0;
    try {
      for (let last = false; !last; ) {
        const page = await store.list(after, 1000, ${bytesMax});
        count += page.entries.length;
        after = page.entries.at(-1)?.[0];
        last = page.last;
      }
      console.log(count);
    } catch (error) {
      console.log(error.code);
    }
    process.exit();`,
    { descriptorsMax: 64 },
  );
  const { value } = await run.lines.next();
  expect(value, run.errors()).toBeDefined();
  return value as string;
}

describe("listing while the process is out of file descriptors", { timeout: 30_000 }, () => {
  it.each([
    ["one page", 100_000_000],
    ["several size-limited pages", 500_000],
  ])("returns all keys once descriptors are available again: %s", async (_what, bytesMax) => {
    expect(await listWithoutDescriptors(await createStoreWithTables(), bytesMax, 300)).toBe(String(10 * batches));
  });

  it("fails rather than omitting keys if no descriptor becomes available", async () => {
    expect(await listWithoutDescriptors(await createStoreWithTables(), 500_000, undefined)).toBe("FAILED");
  });
});

describe("listing after a table file was deleted", () => {
  it.each([
    ["INCOMPLETE", "only that table", (tables: readonly string[]) => tables.slice(1, 2)],
    ["DISPLACED", "every table and the LOCK file", (tables: readonly string[]) => [...tables, "LOCK"]],
  ])("fails with %s after the deletion of %s", async (code, _what, lost) => {
    const directory = await createStoreWithTables();
    const store = createTestStore(directory);
    await store.open();
    const tables = (await readdir(directory)).filter((name) => name.endsWith(".ldb")).toSorted();
    for (const name of lost(tables)) await rm(join(directory, name));
    expect((await storeErrorOf(store.list(undefined, 1000, 100_000_000))).code).toBe(code);
  });
});
