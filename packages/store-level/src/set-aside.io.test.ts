import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openLevelStore } from "./index.ts";
import { setAsideStore } from "./set-aside.ts";
import { batchOf, registerAt, scratchDirectory, storeErrorOf, createTestStore } from "./level-store.test-support.ts";

describe("setAsideStore", () => {
  it("moves the store intact into a subdirectory, so that a new store can be created", async () => {
    const directory = await scratchDirectory();
    const store = openLevelStore({ directory });
    await store.open();
    await store.write(batchOf([["key", registerAt(1, 10)]], 1));
    await store.close();
    const otherFiles = ["quorate-member.json", "quorate-pass", "quorate-pass.new"];
    for (const name of otherFiles) await writeFile(join(directory, name), "{}");
    await setAsideStore(directory, "damaged-1");
    expect((await readdir(directory)).toSorted()).toEqual(["damaged-1", ...otherFiles]);
    expect((await createTestStore(directory).open()).registers).toBe(0);
    const kept = createTestStore(join(directory, "damaged-1"));
    expect((await kept.open()).registers).toBe(1);
    expect(await kept.get(["key"])).toEqual([registerAt(1, 10)]);
  });

  it("rejects with LOCKED and moves nothing while the store is open", async () => {
    const directory = await scratchDirectory();
    await createTestStore(directory).open();
    const before = await readdir(directory);
    expect((await storeErrorOf(setAsideStore(directory, "damaged-1"))).code).toBe("LOCKED");
    expect(await readdir(directory)).toEqual(before);
  });
});
