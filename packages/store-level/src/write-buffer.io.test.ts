import { readdir } from "node:fs/promises";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { openLevelStore } from "./index.ts";
import { batchOf, registerAt, scratchDirectory } from "./level-store.test-support.ts";

it("the store flushes its memtable to a table file once it exceeds writeBufferBytesMax", async () => {
  const directory = await scratchDirectory();
  const store = openLevelStore({ directory, writeBufferBytesMax: 1024 ** 2 });
  onTestFinished(() => store.close());
  await store.open();
  for (let count = 1; count <= 8; count++) {
    await store.write(batchOf([[`key${count}`, registerAt(count, 512 * 1024)]], count));
  }
  const isTable = (file: string): boolean => file.endsWith(".ldb");
  await eventually(async () => expect((await readdir(directory)).some(isTable)).toBe(true));
});

it("the store flushes a memtable of overwritten records before it is full, and can be closed meanwhile", async () => {
  const directory = await scratchDirectory();
  const [store, reopened] = [openLevelStore({ directory }), openLevelStore({ directory })];
  onTestFinished(async () => void (await Promise.all([store.close(), reopened.close()])));
  await store.open();
  const keys = Array.from({ length: 1_000 }, (_, index) => `key${index}`);
  for (let count = 1; count <= 9; count++) {
    const registers = keys.map((key) => [key, registerAt(count, 16)] as const);
    await store.write({ ...batchOf(registers, count), registersTotal: keys.length });
  }
  await store.close();
  expect((await readdir(directory)).filter((file) => file.endsWith(".ldb"))).toHaveLength(1);
  await reopened.open();
  expect(await reopened.get(keys)).toEqual(keys.map(() => registerAt(9, 16)));
});
