// @isolated: replaces functions of LevelDB's binding
import { appendFileSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  batchOf,
  createTestStore,
  registerAt,
  requireDefined,
  scratchDirectory,
  storeErrorOf,
} from "./level-store.test-support.ts";
import { interceptNative } from "./leveldb/binding.test-support.ts";

/** A closed store whose only register is in a table. */
async function createStore(): Promise<string> {
  const directory = await scratchDirectory();
  for (const registers of [[["key", registerAt(1, 10)] as const], []]) {
    const store = createTestStore(directory);
    await store.open();
    if (registers.length > 0) await store.write(batchOf(registers, 1));
    await store.close();
  }
  return directory;
}

function fileIn(directory: string, pattern: RegExp): string {
  return join(directory, requireDefined(readdirSync(directory).find((name) => pattern.test(name))));
}

async function expectRegister(directory: string): Promise<void> {
  const store = createTestStore(directory);
  await store.open();
  expect(await store.get(["key"])).toEqual([registerAt(1, 10)]);
}

it.each([/^CURRENT$/, /\.ldb$/])(
  "an open in which LevelDB overlooks the file %s fails, and loses nothing",
  async (pattern) => {
    const directory = await createStore();
    const file = fileIn(directory, pattern);
    const restore = interceptNative("db_open", (open) => {
      restore();
      renameSync(file, `${directory}-hidden`);
      return (open() as Promise<unknown>).finally(() => renameSync(`${directory}-hidden`, file));
    });
    expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("FAILED");
    await expectRegister(directory);
  },
);

it("a store opens although its manifest ends in a torn entry of full length", async () => {
  const directory = await createStore();
  // A wrong checksum, a length of two bytes, the type of a complete record, and those bytes.
  appendFileSync(fileIn(directory, /^MANIFEST/), Buffer.of(1, 2, 3, 4, 2, 0, 1, 0, 0));
  await expectRegister(directory);
});

it("a write succeeds although the process is briefly out of file descriptors", async () => {
  const store = createTestStore(await createStore());
  await store.open();
  for (const name of ["batch_write", "db_open"]) {
    const restore = interceptNative(name, () => {
      restore();
      return Promise.reject(new Error("IO error: 000009.log: Too many open files"));
    });
  }
  expect(await store.write(batchOf([["key", registerAt(2, 10)]], 1))).toBe(2);
  expect(await store.get(["key"])).toEqual([registerAt(2, 10)]);
});
