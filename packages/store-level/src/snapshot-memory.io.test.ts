// @isolated: replaces functions of LevelDB's binding
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { batchOf, createTestStore, registerAt, requireDefined, scratchDirectory } from "./level-store.test-support.ts";
import { interceptNative } from "./leveldb/binding.test-support.ts";

it("any number of snapshots keep the data of only one snapshot's memtables in memory", async () => {
  const directory = await scratchDirectory();
  const store = createTestStore(directory);
  await store.open();
  // Each memtable has a log. An iterator keeps the memtables whose logs exist when it is created.
  const logs = () => readdirSync(directory).filter((name) => name.endsWith(".log"));
  const [kept, used] = [new Set<string>(), new Set<string>()];
  interceptNative("iterator_init", (call) => {
    for (const log of logs()) kept.add(log);
    return call();
  });
  const snapshots = [];
  for (let count = 1; count <= 8; count++) {
    await store.write(batchOf([["key", registerAt(count, 1_000)]], 1));
    for (const log of logs()) if (statSync(join(directory, log)).size > 0) used.add(log);
    snapshots.push(requireDefined(store.snapshot?.()));
  }
  await store.write(batchOf([["key", undefined]], 0));
  const pages = await Promise.all(snapshots.map((snapshot) => snapshot.list(undefined, 10, 1e6)));
  expect(pages.map((page) => page?.entries)).toEqual(snapshots.map((_, at) => [["key", registerAt(at + 1, 1_000)]]));
  expect(kept.size).toBe(8);
  expect([...kept].filter((log) => used.has(log))).toHaveLength(1);
});
