import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openStoreCopy } from "../index.ts";
import {
  batchOf,
  compactAll,
  createTestStore,
  registerAt,
  requireDefined,
  scratchDirectory,
  storeErrorOf,
  withDatabase,
} from "../level-store.test-support.ts";
import { aboveAllKeys, belowAllKeys } from "../leveldb/database.ts";
import { EarlierRelease } from "../leveldb/misplaced.test-support.ts";
import { encodeTextKey, kinds } from "./record.ts";

type Batch = ReturnType<typeof batchOf>;

/** Opens a store, which moves the batches of the previous session to a table, and writes some more. */
async function runSession(directory: string, ...batches: readonly Batch[]): Promise<void> {
  const store = createTestStore(directory);
  await store.open();
  for (const batch of batches) await store.write(batch);
  await store.close();
}

/** Changes one byte of the newest table that contains `name`, at a distance from the end of that name. */
async function changeTable(directory: string, name: string, distance: number, mask: number): Promise<void> {
  const tables = (await readdir(directory)).filter((file) => file.endsWith(".ldb"));
  for (const file of tables.toSorted().toReversed()) {
    const bytes = await readFile(join(directory, file));
    if (!bytes.includes(name)) continue;
    const at = bytes.indexOf(name) + name.length + distance;
    bytes[at] = requireDefined(bytes[at]) ^ mask;
    return await writeFile(join(directory, file), bytes, { flag: "r+" });
  }
  throw new Error(`no table contains ${name}`);
}

/** The compaction makes the next open compare the digest. */
async function expectNoDamage(directory: string): Promise<void> {
  await withDatabase(directory, async (database) => {
    for (const key of [belowAllKeys, aboveAllKeys]) await database.del(key);
    await compactAll(database);
  });
  await expect(runSession(directory)).resolves.toBeUndefined();
}

async function expectDamage(directory: string): Promise<void> {
  expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("CORRUPT");
}

describe("damage that a compaction has copied into a table with valid checksums", () => {
  // In a table, a key is followed by its type, and then by its sequence number.
  it.each([
    ["turns a register into a deletion", "balance", 0, 1],
    ["renames a register", "balance", -1, 2],
    ["renames a record that has no previous version", "deposit", -1, 2],
    ["makes a register older than its previous version", "balance", 1, 4],
    ["moves a register into the future", "deposit", 5, 1],
    ["moves a register's newest version into the future", "balance", 5, 1],
    ["moves a deletion into the future", "closed", 3, 1],
    ["turns a deletion into a register", "closed", 0, 1],
    ["renames a deletion", "closed", -1, 1],
    ["makes the type of an entry invalid", "balance", 0, 4],
    ["turns a metadata record into a deletion", "floor", 0, 1],
  ])("fails the open if it %s", async (_, name, distance, mask) => {
    const directory = await scratchDirectory();
    const registers = ["balance", "closed"].map((key) => [key, registerAt(1, 10)] as const);
    await runSession(directory, batchOf(registers, 2));
    const changes = [
      ["balance", registerAt(2, 10)] as const,
      ["closed", undefined] as const,
      ["deposit", registerAt(2, 10)] as const,
    ];
    await runSession(directory, { ...batchOf(changes, 1), meta: [["floor", Uint8Array.of(1)]] });
    await runSession(directory);
    await changeTable(directory, name, distance, mask);
    await withDatabase(directory, compactAll);
    await expectDamage(directory);
  });

  it("fails the open of a large store", async () => {
    const directory = await scratchDirectory();
    const filler = Array.from({ length: 30 }, (_, index) => [`a ${index}`, registerAt(1, 100_000)] as const);
    await runSession(directory, batchOf([...filler, ["zero", registerAt(1, 10)]], 31));
    await runSession(directory);
    await changeTable(directory, "zero", 0, 1);
    await withDatabase(directory, compactAll);
    await expectDamage(directory);
  });

  it("is reported by a rescue, which reads the other registers", async () => {
    const directory = await scratchDirectory();
    await runSession(
      directory,
      batchOf(
        ["balance", "other"].map((key) => [key, registerAt(1, 10)]),
        2,
      ),
    );
    await runSession(directory);
    await changeTable(directory, "balance", 0, 1);
    await withDatabase(directory, compactAll);
    const copy = await openStoreCopy(directory, `${directory}-scratch`);
    const { entries } = await copy.list(undefined, 10, 1e6);
    await copy.close();
    expect([copy.damage?.code, entries]).toEqual(["CORRUPT", [["other", registerAt(1, 10)]]]);
  });

  it("fails the open although the store has since overwritten the register that it missed", async () => {
    const directory = await scratchDirectory();
    await runSession(directory, batchOf([["balance", registerAt(5, 10)]], 1));
    const store = createTestStore(directory);
    await store.open();
    await changeTable(directory, "balance", 0, 1);
    expect(await store.get(["balance"])).toEqual([undefined]);
    await store.write(batchOf([["balance", registerAt(1, 10)]], 1));
    await store.close();
    await withDatabase(directory, compactAll);
    await expectDamage(directory);
  });
});

describe("the digest", () => {
  it("follows writes of keys that were read, written, forgotten or repeated in one batch", async () => {
    const directory = await scratchDirectory();
    const store = createTestStore(directory);
    await store.open();
    // The hashes of the longer keys are not remembered.
    const keys = Array.from({ length: 500 }, (_, index) => `${index}`.padEnd(index % 2 === 0 ? 10 : 3_000));
    for (let round = 1; round <= 3; round++) {
      await store.get(keys.slice(0, 100 * round));
      const registers = [...keys, ...keys.slice(0, 9)].map(
        (key, at) => [key, (at + round) % 7 === 0 ? undefined : registerAt(at + round, 10)] as const,
      );
      await store.write(batchOf(registers, 0));
    }
    await store.close();
    await runSession(directory, batchOf([[requireDefined(keys[1]), undefined]], 0));
    await expectNoDamage(directory);
  });

  it("follows a write of a metadata record from an earlier session", async () => {
    const directory = await scratchDirectory();
    for (const value of [1, 2])
      await runSession(directory, { ...batchOf([], 0), meta: [["floor", Uint8Array.of(value)]] });
    await expectNoDamage(directory);
  });

  it("starts over when the store is erased", async () => {
    const directory = await scratchDirectory();
    const store = createTestStore(directory);
    await store.open();
    const write = (key: string) => store.write(batchOf([[key, registerAt(1, 10)]], 1));
    await Promise.all([write("before"), store.erase(), write("after")]);
    await store.close();
    await expectNoDamage(directory);
  });

  it("is computed again after a batch without a digest, and then detects a loss", async () => {
    const directory = await scratchDirectory();
    const earlier = await EarlierRelease.open(directory);
    await earlier.write("key", registerAt(1, 10));
    await compactAll(earlier.level);
    await earlier.level.close();
    for (let count = 0; count < 2; count++) await expectNoDamage(directory);
    await withDatabase(directory, async (database) => {
      await database.del(encodeTextKey(kinds.register, "key"));
      await compactAll(database);
    });
    await expectDamage(directory);
  });
});
