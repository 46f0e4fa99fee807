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
