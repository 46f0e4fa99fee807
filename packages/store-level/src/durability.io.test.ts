// @isolated: replaces methods of LevelDB
import { setImmediate as nextTurn } from "node:timers/promises";
import { ClassicLevel } from "classic-level";
import { afterEach, describe, expect, it, type MockInstance, vi } from "vitest";
import {
  batchOf,
  registerAt,
  requireDefined,
  scratchDirectory,
  storeErrorOf,
  createTestStore,
} from "./level-store.test-support.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

/** Spies on the `write` method of LevelDB's chained batches. */
async function spyOnWrites(): Promise<MockInstance<(options?: unknown) => Promise<void>>> {
  const database = new ClassicLevel(await scratchDirectory());
  await database.open();
  const batch = database.batch();
  const proto = Object.getPrototypeOf(Object.getPrototypeOf(batch)) as { write: (options?: unknown) => Promise<void> };
  await batch.close();
  await database.close();
  return vi.spyOn(proto, "write");
}

async function iteratorPrototype(): Promise<{ nextv(count: number): Promise<unknown[]> }> {
  const database = new ClassicLevel(await scratchDirectory());
  await database.open();
  const iterator = database.iterator();
  await database.close();
  return Object.getPrototypeOf(Object.getPrototypeOf(iterator));
}

describe("write batches", () => {
  it("are synced before they are acknowledged, including those for formatting and erasing", async () => {
    const writes = await spyOnWrites();
    const batches = vi.spyOn(ClassicLevel.prototype, "batch");
    const unsynced = [
      vi.spyOn(ClassicLevel.prototype, "put"),
      vi.spyOn(ClassicLevel.prototype, "del"),
      vi.spyOn(ClassicLevel.prototype, "clear"),
    ];
    const store = createTestStore(await scratchDirectory());
    await store.open();
    await store.write(batchOf([["key", registerAt(1, 10)]], 1));
    await store.write(batchOf([["key", undefined]], 0));
    await store.erase();
    // One for formatting, two batches, and three for erasing: its marker, the deletes and the new format.
    expect(writes.mock.calls).toEqual(Array.from({ length: 6 }, () => [{ sync: true }]));
    // With arguments, `batch` would write instead of creating a chained batch.
    expect(batches.mock.calls.flat()).toEqual([]);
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
    await nextTurn();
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
    const snapshot = requireDefined(store.snapshot?.());
    await snapshot.list(undefined, 1, 1);
    const cause = new Error("IO error: 000003.log: Input/output error");
    const [started, release] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const iterator = await iteratorPrototype();
    vi.spyOn(iterator, "nextv").mockImplementationOnce(async () => {
      started.resolve();
      await release.promise;
      return [];
    });
    const reading = storeErrorOf(snapshot.list(undefined, 1, 1));
    await started.promise;
    (await spyOnWrites()).mockRejectedValueOnce(cause);
    const writing = await storeErrorOf(store.write(batchOf([], 0)));
    release.resolve();
    expect(await reading).toBe(writing);
  });
});
