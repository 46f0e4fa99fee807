import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { createTestStore, requireDefined, storeErrorOf } from "../level-store.test-support.ts";
import { createStoreWithTables } from "./page.test-support.ts";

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

  it("fails with INCOMPLETE even if the page is full before the last key", async () => {
    const directory = await createStoreWithTables();
    const store = createTestStore(directory);
    await store.open();
    const tables = (await readdir(directory)).filter((name) => name.endsWith(".ldb")).toSorted();
    await rm(join(directory, requireDefined(tables[1])));
    const listing = store.list(undefined, 1000, 5_000_000).then(({ entries }) => entries.length);
    expect((await storeErrorOf(listing)).code).toBe("INCOMPLETE");
  });
});
