import { chmod, mkdir, readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { setAsideStore } from "./set-aside.ts";
import { createTestStore, scratchDirectory, storeErrorOf } from "./level-store.test-support.ts";

async function modeOf(...path: readonly string[]): Promise<string> {
  return ((await stat(join(...path))).mode & 0o777).toString(8);
}

async function createStore(directory: string): Promise<void> {
  const store = createTestStore(directory);
  await store.open();
  await store.close();
}

it("creates its directory, and that of a store that is moved aside, for the owner only", async () => {
  const directory = await scratchDirectory();
  await createStore(directory);
  await setAsideStore(directory, "damaged-1");
  expect([await modeOf(directory), await modeOf(directory, "damaged-1")]).toEqual(["700", "700"]);
});

it("restricts an existing directory with the store's entries, but not the other files in it", async () => {
  const directory = await scratchDirectory();
  await createStore(directory);
  await mkdir(join(directory, "damaged-1"));
  await writeFile(join(directory, "notes"), "");
  for (const name of ["", ...(await readdir(directory))]) await chmod(join(directory, name), 0o755);
  await createStore(directory);
  const open = [];
  for (const name of ["", ...(await readdir(directory))])
    if (!(await modeOf(directory, name)).endsWith("00")) open.push(name);
  expect(open).toEqual(["notes"]);
});

it("restricts the directory of a damaged store, but not one that it rejects as another program's", async () => {
  const [damaged, foreign] = [await scratchDirectory(), await scratchDirectory()];
  await createStore(damaged);
  await writeFile(join(damaged, "CURRENT"), "?");
  await mkdir(foreign);
  await writeFile(join(foreign, "notes"), "");
  for (const directory of [damaged, foreign]) await chmod(directory, 0o755);
  expect([(await storeErrorOf(createTestStore(damaged).open())).code, await modeOf(damaged)]).toEqual([
    "CORRUPT",
    "700",
  ]);
  expect([(await storeErrorOf(createTestStore(foreign).open())).code, await modeOf(foreign)]).toEqual([
    "FOREIGN",
    "755",
  ]);
});
