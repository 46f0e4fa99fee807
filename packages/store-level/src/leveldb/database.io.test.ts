// @isolated: replaces functions of LevelDB's binding
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { batchOf, createTestStore, registerAt, requireDefined, scratchDirectory } from "../level-store.test-support.ts";
import { interceptNative, nativeCalls } from "./binding.test-support.ts";
import { Database, keysAsBytes } from "./database.ts";
import { EarlierRelease, oldVersion, victim } from "./misplaced.test-support.ts";

// If a test of this group fails after an upgrade, review every assumption in docs/internals/rules/storage.md.
describe("the storage engine", () => {
  it("is the version whose source was reviewed", () => {
    const fromStore = createRequire(import.meta.url);
    const classic = fromStore.resolve("classic-level/package.json");
    const fromClassic = createRequire(classic);
    expect(fromClassic("./package.json").version).toBe("3.0.0");
    expect(fromClassic("abstract-level/package.json").version).toBe("3.1.1");
    expect(readdirSync(join(dirname(classic), "deps/leveldb"))).toContain("leveldb-1.20");
    expect(readdirSync(join(dirname(classic), "deps/leveldb/patches"))).toEqual(["001-value-sink.patch"]);
    // `level` would load any classic-level 3.x.
    expect(fromStore("../../package.json").dependencies).not.toHaveProperty("level");
    expect(fromStore("../../package.json").dependencies).toMatchObject({
      "abstract-level": "catalog:",
      "classic-level": "catalog:",
    });
  });

  it("can return an overwritten value after a write beside a snapshot", async () => {
    const earlier = await EarlierRelease.open(await scratchDirectory());
    onTestFinished(() => earlier.level.close());
    await earlier.misplace({ isDeleted: false, isBuried: true });
    expect(await earlier.has(victim, oldVersion)).toBe(true);
  });

  it("keeps an iterator's view without a snapshot, while a compaction keeps one version of each key", async () => {
    const sizes = { writeBufferBytes: 2 ** 16, tableBytesMax: 2 ** 20 };
    const database = await Database.open(await scratchDirectory(), sizes, true);
    onTestFinished(() => database.close());
    const [inTable, inMemory, end] = [Buffer.from("a"), Buffer.from("b"), Buffer.from("c")];
    const old = Buffer.alloc(10_000, 1);
    await database.write([[inTable, old]]);
    await database.flush();
    await database.write([[inMemory, old]]);
    const iterator = await database.openIterator({}, keysAsBytes);
    for (let count = 0; count < 20; count++) await database.write([[inTable, Buffer.alloc(10_000, 2)]]);
    await database.write([[inMemory, undefined]]);
    await database.compactRange(inTable, end);
    expect(await database.bytesBelow(end)).toBeLessThan(11_000);
    expect(await iterator.nextv(9)).toEqual([
      [inTable, old],
      [inMemory, old],
    ]);
  });
});

/** Records each time that LevelDB lists a snapshot during a write, and every native function that is called. */
function watchSnapshots(): { readonly overlaps: readonly string[]; readonly called: ReadonlySet<string> } {
  const [listed, overlaps, called] = [new Map<unknown, string>(), new Array<string>(), new Set<string>()];
  let writes = 0;
  const list = <Handle>(handle: Handle, name: string): Handle => {
    listed.set(handle, name);
    if (writes > 0) overlaps.push(name);
    return handle;
  };
  for (const name of nativeCalls) interceptNative(name, (call) => (called.add(name), call()));
  interceptNative("snapshot_init", (call) => list(call(), "snapshot"));
  // Without an explicit snapshot, an iterator takes its own.
  interceptNative("iterator_init", (call, args) => (args[3] === undefined ? list(call(), "iterator") : call()));
  for (const name of ["snapshot_close", "iterator_close"]) {
    interceptNative(name, (call, [handle]) => (listed.delete(handle), call()));
  }
  interceptNative("db_get_many", (call) => {
    const reading = list(call() as Promise<unknown>, "get");
    return reading.finally(() => listed.delete(reading));
  });
  interceptNative("batch_write", (call) => {
    writes++;
    overlaps.push(...listed.values());
    return (call() as Promise<unknown>).finally(() => writes--);
  });
  return { overlaps, called };
}

it("the store never writes while LevelDB lists a snapshot", async () => {
  const { overlaps, called } = watchSnapshots();
  const store = createTestStore(await scratchDirectory());
  await store.open();
  const keys = Array.from({ length: 40 }, (_, index) => `key ${index}`);
  const write = (count: number): Promise<number> => {
    const registers = keys.map((key) => [key, registerAt(count, 1_000)] as const);
    return store.write({ ...batchOf(registers, keys.length), index: [["entry", `${count}`]] });
  };
  await write(1);
  const snapshot = requireDefined(store.snapshot?.());
  const readers = [
    () => store.get(keys),
    () => store.getIndex?.(["entry"]),
    () => store.list(undefined, 10, 1e6),
    () => store.listIndex?.("", undefined, 10),
    () => store.lastKeys?.("", undefined, 10),
    () => snapshot.list("key 2", 10, 1e6),
    () => store.snapshot?.().close(),
    () => store.probe?.(),
  ];
  const writer = async (): Promise<void> => {
    for (let count = 2; count <= 30; count++) await write(count);
  };
  const repeat = async (task: () => Promise<unknown> | undefined): Promise<void> => {
    for (let count = 0; count < 30; count++) await task();
  };
  await Promise.all([writer(), ...readers.map(repeat)]);
  await store.erase();
  expect(overlaps).toEqual([]);
  // Other functions can take a snapshot or write, and this test would not notice.
  const watched = /^(db_(init|open|get_many|get_property|compact_range)|(batch|iterator|snapshot)_(?!do).*)$/;
  expect([...called].filter((name) => !watched.test(name))).toEqual([]);
});
