import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { newestLevel } from "@quorate/synod/store";
import type { ClassicLevel } from "classic-level";
import { Level } from "level";
import { describe, expect, it } from "vitest";
import { checksumOf } from "./files/checksum.ts";
import { openLevelStore } from "./index.ts";
import {
  batchOf,
  copyStore,
  requireDefined,
  registerAt,
  scratchDirectory,
  storeErrorOf,
  createTestStore,
  withDatabase,
} from "./level-store.test-support.ts";
import { encodeFormat, formatKey, kinds, batchRecordKey, encodeTextKey } from "./records/record.ts";

/** A closed store with this many batches, each of which wrote one register of its own and a meta record. */
async function createStore(batches: number): Promise<string> {
  const directory = await scratchDirectory();
  const store = openLevelStore({ directory });
  await store.open();
  for (let number = 1; number <= batches; number++) {
    const meta = [["identity", Uint8Array.of(number % 256)]] as const;
    await store.write({ ...batchOf([[`key ${number}`, registerAt(number, 10)]], number), meta });
  }
  await store.close();
  return directory;
}

describe("opening a directory", () => {
  it("formats an empty directory, or a missing one at any depth", async () => {
    const directory = await scratchDirectory();
    expect((await createTestStore(join(directory, "a", "b")).open()).sequence).toBe(0);
    await mkdir(join(directory, "empty"));
    expect((await createTestStore(join(directory, "empty")).open()).sequence).toBe(0);
  });

  it("formats a directory left by an interrupted format, and an unused LevelDB database", async () => {
    const directory = await scratchDirectory();
    await mkdir(directory);
    for (const name of ["LOCK", "LOG", "MANIFEST-000001", "000001.dbtmp"]) await writeFile(join(directory, name), "");
    expect((await createTestStore(directory).open()).sequence).toBe(0);
    const unused = await scratchDirectory();
    await withDatabase(unused, async () => {});
    expect((await createTestStore(unused).open()).sequence).toBe(0);
  });

  it("formats the store again after an interrupted first start, unless any data was stored", async () => {
    // LevelDB points CURRENT at the first manifest before syncing it, and then starts a second one.
    const files = { LOCK: "", LOG: "", "MANIFEST-000001": "", CURRENT: "MANIFEST-000001\n" };
    const later = [["000003.log", ""] as const, ["MANIFEST-000002", "begun"] as const, ["000002.dbtmp", ""] as const];
    for (let count = 0; count <= later.length; count++) {
      const directory = await scratchDirectory();
      await mkdir(directory);
      const left = [...Object.entries(files), ...later.slice(0, count)];
      for (const [name, text] of left) await writeFile(join(directory, name), text);
      expect((await createTestStore(directory).open()).sequence).toBe(0);
    }
    const member = await createStore(3);
    await writeFile(join(member, "CURRENT"), files.CURRENT);
    expect((await storeErrorOf(createTestStore(member).open())).code).toBe("CORRUPT");
  });

  it("opens a directory that contains only what file systems and file managers create, and keeps that", async () => {
    const directory = await scratchDirectory();
    const [folders, files] = [
      [".snapshot", "lost+found", "System Volume Information"],
      [".gitkeep", ".DS_Store"],
    ];
    for (const name of folders) await mkdir(join(directory, name), { recursive: true });
    for (const name of files) await writeFile(join(directory, name), "");
    const store = createTestStore(directory);
    await store.open();
    await store.close();
    expect(await readdir(directory)).toEqual(expect.arrayContaining(["CURRENT", ...folders, ...files]));
  });

  it("rejects a directory that contains other files, and leaves them untouched", async () => {
    const directory = await scratchDirectory();
    await mkdir(directory);
    await writeFile(join(directory, "thesis.txt"), "mine");
    const error = await storeErrorOf(createTestStore(directory).open());
    expect(error.code).toBe("FOREIGN");
    expect(error.message).toContain("thesis.txt");
    expect(await readdir(directory)).toEqual(["thesis.txt"]);
    expect((await storeErrorOf(createTestStore(join(directory, "thesis.txt")).open())).code).toBe("FOREIGN");
  });

  it.each([true, false])("rejects another program's LevelDB database (compressed: %s)", async (compression) => {
    const directory = await scratchDirectory();
    const other = new Level(directory, { compression });
    for (let index = 0; index < 100; index++) await other.put(`key ${index}`, "value ".repeat(1000));
    await other.close();
    // Reopening flushes the written data to a table.
    await other.open();
    await other.close();
    expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("FOREIGN");
    const again = new Level(directory);
    expect(await again.get("key 99")).toBe("value ".repeat(1000));
    await again.close();
  });

  it("rejects a database that uses another key comparator", async () => {
    const directory = await createStore(1);
    const manifest = (await readdir(directory)).find((name) => name.startsWith("MANIFEST"));
    const bytes = await readFile(join(directory, requireDefined(manifest)));
    const at = bytes.indexOf("leveldb.BytewiseComparator");
    bytes.write("leveldb.BitewiseComparator", at);
    const end = 7 + bytes.readUInt16LE(4);
    bytes.writeUInt32LE(checksumOf(bytes, 6, end), 0);
    await writeFile(join(directory, requireDefined(manifest)), bytes);
    const error = await storeErrorOf(createTestStore(directory).open());
    expect([error.code, error.message]).toEqual(["FOREIGN", expect.stringContaining("BitewiseComparator")]);
  });

  it.each([10, 100_000])("tells that the largest register in its tables has about %i bytes", async (bytes) => {
    const directory = await createStore(3);
    const first = createTestStore(directory);
    await first.open();
    await first.write(batchOf([["largest", registerAt(4, bytes)]], 4));
    await first.close();
    // The first open moves the log to a table.
    await withDatabase(directory, async () => {});
    const store = createTestStore(directory);
    await store.open();
    expect(store.largestBytesAtOpen?.()).toBeGreaterThan(bytes);
    expect(store.largestBytesAtOpen?.()).toBeLessThan(bytes + 5_000);
  });

  it("completes an interrupted erase", async () => {
    const directory = await createStore(3);
    await withDatabase(directory, (database) =>
      database.put(formatKey, encodeFormat({ binding: Buffer.alloc(16, 1), erasing: true, level: 1 })),
    );
    const store = createTestStore(directory);
    expect(await store.open()).toEqual({ sequence: 0, registers: 0, counter: 0, meta: new Map() });
    expect((await store.list(undefined, 10, 1000)).entries).toEqual([]);
  });

  it("accepts an empty newer log, as left by a crash during recovery", async () => {
    const directory = await createStore(3);
    await writeFile(join(directory, "000099.log"), "");
    expect((await createTestStore(directory).open()).sequence).toBe(3);
  });
});

describe("verification of store metadata on open", () => {
  it.each([1, 63, 64, 65, 200])(
    "reports the correct sequence number and register count after %i batches",
    async (batches) => {
      const directory = await createStore(batches);
      const store = createTestStore(directory);
      expect(await store.open()).toMatchObject({ sequence: batches, registers: batches });
      expect(await store.write(batchOf([], batches))).toBe(batches + 1);
    },
  );

  it.each([
    [10, 1],
    [10, 5],
    [200, 137],
    [200, 199],
  ])("detects a lost batch: %i written, number %i missing", async (batches, dropped) => {
    const directory = await createStore(batches);
    await withDatabase(directory, (database) => database.del(batchRecordKey(dropped)));
    const error = await storeErrorOf(createTestStore(directory).open());
    expect([error.code, error.message]).toEqual(["CORRUPT", expect.stringContaining(`batch ${dropped} is missing`)]);
  });

  it("detects a lost batch after the ring buffer of batch records has wrapped around", async () => {
    const directory = await createStore(100);
    const old: Buffer[] = [];
    await withDatabase(directory, async (database) => {
      old.push(requireDefined(await database.get(batchRecordKey(90))));
    });
    const longer = openLevelStore({ directory });
    await longer.open();
    for (let number = 101; number <= 170; number++) await longer.write(batchOf([], 100));
    await longer.close();
    await withDatabase(directory, (database) => database.put(batchRecordKey(90), requireDefined(old[0])));
    expect((await storeErrorOf(createTestStore(directory).open())).message).toContain("batch 154 is missing");
  });

  it.each([
    ["the format record", "INCOMPLETE", formatKey],
    ["the only ring record", "INCOMPLETE", batchRecordKey(1)],
  ])("fails with INCOMPLETE if %s is missing", async (_what, code, key) => {
    const directory = await createStore(1);
    await withDatabase(directory, (database) => database.del(key));
    expect((await storeErrorOf(createTestStore(directory).open())).code).toBe(code);
  });

  it.each([
    ["format", formatKey],
    ["ring", batchRecordKey(2)],
    ["meta", encodeTextKey(kinds.meta, "identity")],
  ])("reports corruption if the %s record is damaged", async (_what, key) => {
    const directory = await createStore(3);
    await withDatabase(directory, (database) => flipByte(database, key));
    const error = await storeErrorOf(createTestStore(directory).open());
    expect(error.code).toBe("CORRUPT");
    expect(error.directory).toBe(directory);
  });

  it("preserves the format level, and rejects a level that this release does not support", async () => {
    const directory = await createStore(1);
    const writeFormatLevel = async (level: number): Promise<void> => {
      const store = createTestStore(directory);
      const { counter, registers: registersTotal } = await store.open();
      await store.write({ registers: [], meta: [], counter, registersTotal, level });
      await store.close();
    };
    await writeFormatLevel(newestLevel);
    const store = createTestStore(directory);
    expect(await store.open()).toMatchObject({ level: newestLevel, registers: 1 });
    await store.close();
    await writeFormatLevel(newestLevel + 1);
    const error = await storeErrorOf(createTestStore(directory).open());
    expect([error.code, error.message]).toEqual([
      "UNSUPPORTED",
      expect.stringContaining(`format level ${newestLevel + 1}, but this release supports levels up to ${newestLevel}`),
    ]);
  });

  it("fails with UNSUPPORTED if the store has a later format version", async () => {
    const directory = await createStore(1);
    await withDatabase(directory, async (database) => {
      const record = requireDefined(await database.get(formatKey));
      record[0] = 3;
      record.writeUInt32LE(crc32(Buffer.concat([formatKey, record.subarray(0, -4)])), record.length - 4);
      await database.put(formatKey, record);
    });
    expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("UNSUPPORTED");
  });

  it("rejects a record taken from an erased and reused copy of the store, because checksums are specific to each store", async () => {
    const directory = await createStore(3);
    const copy = await scratchDirectory();
    await copyStore(directory, copy, "");
    const erased = openLevelStore({ directory: copy });
    await erased.open();
    await erased.erase();
    await erased.write(batchOf([["key 1", registerAt(9, 10)]], 1));
    await erased.close();
    const foreign: Buffer[] = [];
    await withDatabase(copy, async (database) => {
      foreign.push(requireDefined(await database.get(encodeTextKey(kinds.register, "key 1"))));
    });
    await withDatabase(directory, (database) =>
      database.put(encodeTextKey(kinds.register, "key 1"), requireDefined(foreign[0])),
    );
    const store = createTestStore(directory);
    await store.open();
    expect((await storeErrorOf(store.get(["key 1"]))).code).toBe("CORRUPT");
  });
});

describe("a corrupt register record in intact LevelDB files", () => {
  it("is detected on read, and fails the store permanently", async () => {
    const directory = await createStore(3);
    await withDatabase(directory, (database) => flipByte(database, encodeTextKey(kinds.register, "key 2")));
    const store = createTestStore(directory);
    await store.open();
    expect(await store.get(["key 1", "key 3"])).toEqual([registerAt(1, 10), registerAt(3, 10)]);
    const error = await storeErrorOf(store.get(["key 1", "key 2"]));
    expect([error.code, error.directory, error.item]).toEqual(["CORRUPT", directory, 'register "key 2"']);
    expect(error.message).toMatch(/damaged.*\nWhere: .*key 2.*\nNext: replace this member/);
    expect(await storeErrorOf(store.get(["key 1"]))).toBe(error);
    expect(await storeErrorOf(store.write(batchOf([], 3)))).toBe(error);
  });

  it("is detected when listed, and never skipped", async () => {
    const directory = await createStore(3);
    await withDatabase(directory, (database) => flipByte(database, encodeTextKey(kinds.register, "key 2")));
    const store = createTestStore(directory);
    await store.open();
    expect((await store.list(undefined, 1, 1000)).entries).toHaveLength(1);
    expect((await storeErrorOf(store.list(undefined, 10, 1000))).code).toBe("CORRUPT");
  });

  it("is detected if a valid record is stored under the wrong key", async () => {
    const directory = await createStore(3);
    await withDatabase(directory, async (database) => {
      const record = requireDefined(await database.get(encodeTextKey(kinds.register, "key 1")));
      await database.put(encodeTextKey(kinds.register, "key 3"), record);
    });
    const store = createTestStore(directory);
    await store.open();
    expect((await storeErrorOf(store.get(["key 3"]))).item).toBe('register "key 3"');
  });
});

describe("missing LevelDB files", () => {
  it.each([
    ["CURRENT", "INCOMPLETE"],
    [/\.log$/, "CORRUPT"],
    [/\.ldb$/, "CORRUPT"],
    [/^MANIFEST/, "CORRUPT"],
  ])("make opening fail with an error that names the file: %s", async (pattern, code) => {
    const directory = await createStore(3);
    const store = openLevelStore({ directory });
    await store.open();
    await store.close();
    const name = (await readdir(directory)).find((file) =>
      typeof pattern === "string" ? file === pattern : pattern.test(file),
    );
    await rm(join(directory, requireDefined(name)));
    const error = await storeErrorOf(createTestStore(directory).open());
    expect([error.code, error.item]).toEqual([code, `file ${name}`]);
  });
});

async function flipByte(database: ClassicLevel<Buffer, Buffer>, key: Buffer): Promise<void> {
  const record = requireDefined(await database.get(key));
  const at = record.length >> 1;
  record[at] = (record[at] ?? 0) ^ 4;
  await database.put(key, record);
}
