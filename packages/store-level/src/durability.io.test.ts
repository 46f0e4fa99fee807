// @isolated: replaces methods of LevelDB
import { Level } from "level";
import { afterEach, describe, expect, it, type MockInstance, vi } from "vitest";
import { batchOf, registerAt, scratchDirectory, storeErrorOf, createTestStore } from "./level-store.test-support.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

/** Spies on the `write` method of LevelDB's chained batches. */
async function spyOnWrites(): Promise<MockInstance<(options?: unknown) => Promise<void>>> {
  const database = new Level(await scratchDirectory());
  await database.open();
  const batch = database.batch();
  const proto = Object.getPrototypeOf(Object.getPrototypeOf(batch)) as { write: (options?: unknown) => Promise<void> };
  await batch.close();
  await database.close();
  return vi.spyOn(proto, "write");
}

/** Spies on the batches that are passed to LevelDB as arrays, as formatting and erasing do. */
function spyOnArrayBatches(): MockInstance<(operations: readonly unknown[], options?: unknown) => Promise<void>> {
  return vi.spyOn(Level.prototype, "batch") as unknown as ReturnType<typeof spyOnArrayBatches>;
}

describe("write batches", () => {
  it("are synced before they are acknowledged, including those for formatting and erasing", async () => {
    const writes = await spyOnWrites();
    const arrays = spyOnArrayBatches();
    const unsynced = [
      vi.spyOn(Level.prototype, "put"),
      vi.spyOn(Level.prototype, "del"),
      vi.spyOn(Level.prototype, "clear"),
    ];
    const store = createTestStore(await scratchDirectory());
    await store.open();
    await store.write(batchOf([["key", registerAt(1, 10)]], 1));
    await store.write(batchOf([["key", undefined]], 0));
    await store.erase();
    expect(writes.mock.calls).toEqual([[{ sync: true }], [{ sync: true }]]);
    // One array batch for formatting, and three for erasing: its marker, the deletes and the new format. The calls
    // without arguments created the two chained batches.
    const options = arrays.mock.calls.filter((call) => call.length > 0).map((call) => call.at(1));
    expect(options).toEqual(Array.from({ length: 4 }, () => ({ sync: true })));
    for (const spy of unsynced) expect(spy).not.toHaveBeenCalled();
  });

  it("resolve in order, and only after LevelDB has completed them", async () => {
    const store = createTestStore(await scratchDirectory());
    await store.open();
    const release = Promise.withResolvers<void>();
    const written = await spyOnWrites();
    const started = Promise.withResolvers<void>();
    written.mockImplementationOnce(async () => {
      started.resolve();
      await release.promise;
    });
    const settled: number[] = [];
    const writes = [1, 2].map(async () => settled.push(await store.write(batchOf([], 0))));
    await started.promise;
    await store.get(["key"]);
    expect([settled, written.mock.calls.length]).toEqual([[], 1]);
    release.resolve();
    await Promise.all(writes);
    expect(settled).toEqual([1, 2]);
  });
});

describe("the first storage error", () => {
  it("fails the store permanently: every later call rejects with it, even if the disk recovers", async () => {
    const directory = await scratchDirectory();
    const store = createTestStore(directory);
    await store.open();
    await store.write(batchOf([["key", registerAt(1, 10)]], 1));
    const cause = Object.assign(new Error("IO error: 000003.log: Input/output error"), { code: "LEVEL_IO_ERROR" });
    (await spyOnWrites()).mockRejectedValueOnce(cause);
    const waiting = [store.write(batchOf([], 1)), store.write(batchOf([], 1)), store.erase()];
    const errors = await Promise.all(waiting.map(storeErrorOf));
    expect(errors[0]).toMatchObject({ code: "FAILED", cause, directory });
    for (const call of [store.get(["key"]), store.list(undefined, 1, 1), store.write(batchOf([], 1)), store.erase()]) {
      errors.push(await storeErrorOf(call));
    }
    expect(new Set(errors).size).toBe(1);
    await store.close();
    expect((await createTestStore(directory).open()).sequence).toBe(1);
  });

  it("also rejects a read that was already in progress", async () => {
    const store = createTestStore(await scratchDirectory());
    await store.open();
    const read = Promise.withResolvers<void>();
    vi.spyOn(Level.prototype, "getMany").mockImplementationOnce(async () => {
      await read.promise;
      return [];
    });
    const reading = storeErrorOf(store.get(["key"]));
    (await spyOnWrites()).mockRejectedValueOnce(new Error("no space left on device"));
    const writing = await storeErrorOf(store.write(batchOf([], 0)));
    read.resolve();
    expect(await reading).toBe(writing);
  });
});
