import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openLevelStore } from "../index.ts";
import { batchOf, registerAt, scratchDirectory, storeErrorOf, createTestStore } from "../level-store.test-support.ts";
import { writeFailedBatchMarker } from "../disk-space/failed-write-marker.ts";
import { checkManifestAndLogs } from "./check.ts";
import { encodeLogBatch, operationsInBatch, sequenceOfBatch } from "./log-batch.ts";
import { writeLog } from "./log-file.test-support.ts";
import { readLogFile } from "./log-file.ts";
import { TableReader } from "./table.ts";

const batches = 20;

/** A closed store with one log, and the records of that log: the format, then the batches. */
async function createStoreWithLog(): Promise<{ directory: string; log: string; records: readonly Buffer[] }> {
  const directory = await scratchDirectory();
  const store = openLevelStore({ directory });
  await store.open();
  for (let number = 1; number <= batches; number++) {
    await store.write(batchOf([[`key ${number}`, registerAt(number, 10)]], number));
  }
  await store.close();
  const name = (await readdir(directory)).find((file) => file.endsWith(".log")) as string;
  const log = join(directory, name);
  return { directory, log, records: readLogFile(name, await readFile(log)).records };
}

/** Replaces the log with two logs, as exist while LevelDB flushes the older one to a table. */
async function splitLog(log: string, older: Buffer, newer: Buffer): Promise<void> {
  await writeFile(log, older);
  await writeFile(log.replace(/\d{6}\.log$/, "000070.log"), newer);
}

describe("LevelDB log verification on open", () => {
  it("accepts two consecutive logs", async () => {
    const { directory, log, records } = await createStoreWithLog();
    await splitLog(log, writeLog(records.slice(0, 12)).bytes, writeLog(records.slice(12)).bytes);
    const store = createTestStore(directory);
    expect((await store.open()).sequence).toBe(batches);
    expect((await store.list(undefined, 100, 10_000)).entries).toHaveLength(batches);
  });

  it("rejects two logs with a batch missing between them", async () => {
    const { directory, log, records } = await createStoreWithLog();
    await splitLog(log, writeLog(records.slice(0, 12)).bytes, writeLog(records.slice(13)).bytes);
    expect((await storeErrorOf(createTestStore(directory).open())).message).toContain("batches are missing");
  });

  it("rejects a torn log that is followed by a non-empty one", async () => {
    const { directory, log, records } = await createStoreWithLog();
    const older = writeLog(records.slice(0, 12)).bytes;
    await splitLog(log, older.subarray(0, older.length - 1), writeLog(records.slice(12)).bytes);
    expect((await storeErrorOf(createTestStore(directory).open())).message).toContain("the file is truncated");
  });

  it("accepts a torn log that is followed by an empty one, as two crashes can leave", async () => {
    const { directory, log, records } = await createStoreWithLog();
    const older = writeLog(records).bytes;
    await splitLog(log, older.subarray(0, older.length - 1), Buffer.alloc(0));
    expect((await createTestStore(directory).open()).sequence).toBe(batches - 1);
  });

  it("rejects a log that ends before the manifest's last sequence number, unless a failed batch explains the gap", async () => {
    const { directory } = await createStoreWithLog();
    const name = (await readdir(directory)).find((file) => file.startsWith("MANIFEST")) as string;
    const manifest = join(directory, name);
    const lastSequence = Buffer.of(4, 100);
    await writeFile(manifest, writeLog([...readLogFile(name, await readFile(manifest)).records, lastSequence]).bytes);
    expect((await storeErrorOf(createTestStore(directory).open())).message).toContain("the file is truncated");
    // LevelDB also counts the operations of failed batches, so the failed-batch marker file must cover all missing
    // operations.
    writeFailedBatchMarker(directory, 100 - (1 + 3 * batches) - 1);
    expect((await storeErrorOf(createTestStore(directory).open())).message).toContain("the file is truncated");
    writeFailedBatchMarker(directory, 100 - (1 + 3 * batches));
    expect((await createTestStore(directory).open()).sequence).toBe(batches);
    expect((await readdir(directory)).filter((each) => each.startsWith("UNWRITTEN"))).toEqual([]);
  });

  it("rejects a log whose first batch is missing", async () => {
    const { directory, log, records } = await createStoreWithLog();
    await writeFile(log, writeLog(records.slice(1)).bytes);
    expect((await storeErrorOf(createTestStore(directory).open())).message).toContain("batches are missing");
  });

  it("ignores obsolete logs that the manifest no longer references", async () => {
    const { directory } = await createStoreWithLog();
    const store = openLevelStore({ directory });
    await store.open();
    await store.close();
    await writeFile(join(directory, "000001.log"), "what a crash left behind");
    expect((await createTestStore(directory).open()).sequence).toBe(batches);
  });
});

describe("a torn batch whose value contains a LevelDB log", () => {
  /** `skipped` is how far the sequence number of the embedded batch is beyond that of the torn one. */
  async function tearBatch(skipped: number, tear: (log: Buffer, start: number) => Buffer): Promise<string> {
    const { directory, log, records } = await createStoreWithLog();
    const last = records.at(-1) as Buffer;
    const next = sequenceOfBatch(last) + operationsInBatch(last);
    const embedded = writeLog([encodeLogBatch(next + skipped, [Buffer.from("k"), undefined])]).bytes;
    const value = Buffer.concat([Buffer.alloc(100), embedded, Buffer.alloc(100)]);
    const { bytes, ends } = writeLog([...records, encodeLogBatch(next, [Buffer.from("key"), value])]);
    await writeFile(log, tear(bytes, ends.at(-2) as number));
    return directory;
  }

  it.each([-10, 0, 1, 1e6])(
    "is dropped if it is cut short, with sequence numbers that differ by %i",
    async (skipped) => {
      const directory = await tearBatch(skipped, (log) => log.subarray(0, -50));
      expect((await createTestStore(directory).open()).sequence).toBe(batches);
    },
  );

  it.each([-10, 1e6])(
    "is dropped if its start is missing, with sequence numbers that differ by %i",
    async (skipped) => {
      const directory = await tearBatch(skipped, (log, start) => log.fill(0, start, start + 50));
      expect((await createTestStore(directory).open()).sequence).toBe(batches);
    },
  );

  it("is not confused with a flipped bit in the batch before the last", async () => {
    const { directory, log, records } = await createStoreWithLog();
    const { bytes, ends } = writeLog(records);
    for (let bit = 8 * (ends.at(-3) as number); bit < 8 * (ends.at(-3) as number) + 8 * 30; bit++) {
      const damaged = Buffer.from(bytes);
      damaged.writeUInt8(damaged.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      await writeFile(log, damaged);
      await expect(checkManifestAndLogs(directory), `bit ${bit}`).rejects.toThrow("is followed by a valid one");
    }
  });
});

async function checkTable(name: string, content: Buffer): Promise<void> {
  const read = async (bytes: Buffer, offset: number) => bytes.subarray(0, content.copy(bytes, 0, offset));
  for await (const _ of new TableReader(1_000).read({ name, size: content.length, read }));
}

describe("LevelDB table verification", () => {
  it("detects a bit flip in any byte, and a missing table file", async () => {
    const { directory } = await createStoreWithLog();
    const store = openLevelStore({ directory });
    await store.open();
    await store.close();
    const name = (await readdir(directory)).find((file) => file.endsWith(".ldb")) as string;
    const bytes = await readFile(join(directory, name));
    for (let at = 0; at < bytes.length; at += 1) {
      const damaged = Buffer.from(bytes);
      damaged[at] = (damaged[at] ?? 0) ^ (1 << (at % 8));
      await expect(checkTable(name, damaged), `byte ${at} of ${bytes.length}`).rejects.toMatchObject({ file: name });
    }
    await checkTable(name, bytes);
    await rm(join(directory, name));
    expect((await storeErrorOf(createTestStore(directory).open())).message).toContain("the table is missing");
  });
});
