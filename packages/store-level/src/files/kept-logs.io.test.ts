// @isolated: replaces functions of LevelDB's binding
import { readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openLevelStore, openStoreCopy } from "../index.ts";
import {
  batchOf,
  createTestStore,
  registerAt,
  requireDefined,
  scratchDirectory,
  storeErrorOf,
  withDatabase,
} from "../level-store.test-support.ts";
import { interceptNative } from "../leveldb/binding.test-support.ts";
import { EarlierRelease } from "../leveldb/misplaced.test-support.ts";
import { encodeTextKey, kinds } from "../records/record.ts";
import { writeLog } from "./log-file.test-support.ts";
import { readLogFile } from "./log-file.ts";

/** More than the 64 batches whose numbers the store keeps, so that those do not reveal the loss of the first ones. */
const batches = 90;
const keys = Array.from({ length: batches }, (_, index) => `key ${index}`);

const filesOf = (directory: string, suffix: string): string[] =>
  readdirSync(directory)
    .filter((name) => name.endsWith(suffix))
    .toSorted();

/** A closed store whose first batch is in a table, and whose other batches are in one log or two. */
async function createStore(logs: 1 | 2): Promise<string> {
  const directory = await scratchDirectory();
  for (const part of [keys.slice(0, 1), keys.slice(1)]) {
    const store = openLevelStore({ directory });
    await store.open();
    for (const key of part) await store.write(batchOf([[key, registerAt(1, 10)]], 0));
    await store.probe?.();
    await store.close();
  }
  if (logs === 1) return directory;
  const name = requireDefined(filesOf(directory, ".log")[0]);
  const { records } = readLogFile(name, readFileSync(join(directory, name)));
  writeFileSync(join(directory, name), writeLog(records.slice(0, 10)).bytes);
  writeFileSync(join(directory, "000070.log"), writeLog(records.slice(10)).bytes);
  return directory;
}

type Fault = (path: string) => void;

/** LevelDB ignores the error of opening a dangling link, like any other. */
const failOpen: Fault = (path) => {
  rmSync(path);
  symlinkSync("absent", path);
};

/** LevelDB treats a read error as the end of the log. */
const failRead: Fault = (path) => {
  const start = readFileSync(path).subarray(0, 500);
  rmSync(path);
  writeFileSync(path, start);
};

async function openWithFault(directory: string, log: number, fault: Fault): Promise<void> {
  const restore = interceptNative("db_open", (open) => {
    restore();
    fault(join(directory, requireDefined(filesOf(directory, ".log")[log])));
    return open();
  });
  const error = await storeErrorOf(createTestStore(directory).open());
  expect([error.code, error.message]).toEqual(["FAILED", expect.stringContaining("could not read its log")]);
}

async function expectEveryWrite(directory: string): Promise<void> {
  const store = createTestStore(directory);
  expect((await store.open()).sequence).toBe(batches);
  expect(await store.get(keys)).toEqual(keys.map(() => registerAt(1, 10)));
  await store.close();
  expect(filesOf(directory, ".kept")).toEqual([]);
}

describe.each([
  ["open", failOpen],
  ["read", failRead],
])("if LevelDB cannot %s a log", (_, fault) => {
  it.each([
    ["the only one", 1, 0],
    ["the first of two", 2, 0],
    ["the second of two", 2, 1],
  ] as const)("and it is %s, the open fails and a later one finds every write", async (_, logs, log) => {
    const directory = await createStore(logs);
    await openWithFault(directory, log, fault);
    await expectEveryWrite(directory);
    await expectEveryWrite(directory);
  });
});

describe("a log that was kept", () => {
  it("survives repeated failures", async () => {
    const directory = await createStore(1);
    for (const fault of [failOpen, failRead, failOpen]) await openWithFault(directory, 0, fault);
    await expectEveryWrite(directory);
  });

  it("is read by a rescue", async () => {
    const directory = await createStore(1);
    await openWithFault(directory, 0, failOpen);
    const copy = await openStoreCopy(directory, `${directory}-scratch`);
    const { entries } = await copy.list(undefined, 1_000, 1e9);
    await copy.close();
    expect([copy.damage, entries.length]).toEqual([undefined, batches]);
  });

  it("is read by the rescue of a damaged store", async () => {
    const directory = await createStore(1);
    await openWithFault(directory, 0, failOpen);
    writeFileSync(
      join(directory, requireDefined(filesOf(directory, "").find((name) => name.startsWith("MANIFEST")))),
      "",
    );
    const copy = await openStoreCopy(directory, `${directory}-scratch`);
    const { entries } = await copy.list(undefined, 1_000, 1e9);
    await copy.close();
    expect([copy.damage?.code, entries.length]).toEqual(["CORRUPT", batches]);
  });

  it.each([[[]], [[0]], [[1]]])(
    "is harmless after a crash that followed a complete recovery (removed: %j)",
    async (removed) => {
      const directory = await createStore(2);
      const restore = interceptNative("db_get_many", () => Promise.reject(new Error("killed")));
      await expect(createTestStore(directory).open()).rejects.toThrow("killed");
      restore();
      const kept = filesOf(directory, ".kept");
      expect(kept).toHaveLength(2);
      for (const index of removed) rmSync(join(directory, requireDefined(kept[index])));
      await expectEveryWrite(directory);
      await expectEveryWrite(directory);
    },
  );

  it.each([false, true])(
    "is not replayed over the writes of a program that ignores it (flushed: %s)",
    async (isFlushed) => {
      const directory = await createStore(1);
      await openWithFault(directory, 0, failOpen);
      const key = encodeTextKey(kinds.index, "entry");
      await withDatabase(directory, (database) => database.del(key));
      if (isFlushed) await withDatabase(directory, async () => {});
      expect((await createTestStore(directory).open()).sequence).toBe(1);
    },
  );

  it("includes the batches that heal the store", async () => {
    const directory = await scratchDirectory();
    const earlier = await EarlierRelease.open(directory);
    await earlier.misplace({ isDeleted: true, isBuried: false });
    await earlier.level.close();
    await openWithFault(directory, 0, failOpen);
    await createTestStore(directory).open();
    expect(filesOf(directory, ".kept")).toEqual([]);
  });
});
