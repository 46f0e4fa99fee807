// @isolated: replaces functions of LevelDB's binding
import { readdirSync, statSync } from "node:fs";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { batchOf, createTestStore, registerAt, requireDefined, scratchDirectory } from "./level-store.test-support.ts";
import { interceptNative } from "./leveldb/binding.test-support.ts";

it("any number of snapshots keep the data of only three snapshots' memtables in memory", async () => {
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
  // The first three need no flush, so they share a memtable.
  expect(kept.size).toBe(6);
  expect([...kept].filter((log) => used.has(log))).toHaveLength(1);
});

it("the first page of a backup makes no seek, which would block while it steps over deleted keys, but that of a list does", async () => {
  const store = createTestStore(await scratchDirectory());
  await store.open();
  await store.write(
    batchOf(
      ["a", "c"].map((key) => [key, registerAt(1, 10)]),
      2,
    ),
  );
  const seeks: unknown[] = [];
  interceptNative("iterator_seek", (seek, [, target]) => (seeks.push(target), seek()));
  const all = await store.snapshot?.().list(undefined, 10, 1e6);
  expect([all?.entries.length, seeks]).toEqual([2, []]);
  const page = await store.snapshot?.().list("b", 10, 1e6);
  expect([page, seeks.length]).toEqual([{ entries: [["c", registerAt(1, 10)]], last: true }, 1]);
});

it("snapshots that are taken during one compaction block at most two threads", async () => {
  const store = createTestStore(await scratchDirectory());
  await store.open();
  const compaction = Promise.withResolvers<void>();
  let [blocked, blockedMax] = [0, 0];
  interceptNative("db_compact_range", async (flush) => {
    blockedMax = Math.max(blockedMax, ++blocked);
    await Promise.all([flush(), compaction.promise]);
    blocked--;
  });
  const [, , , fourth, fifth] = [1, 2, 3, 4, 5].map(() => requireDefined(store.snapshot?.()).list(undefined, 1, 1));
  await fourth;
  // These calls take longer than the fifth snapshot needs to request a flush.
  for (let count = 0; count < 20; count++) await stat(import.meta.filename);
  compaction.resolve();
  await fifth;
  expect(blockedMax).toBe(2);
});
