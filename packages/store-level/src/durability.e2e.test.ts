import { once } from "node:events";
import { Level } from "level";
import { afterEach, describe, expect, it, type MockInstance, vi } from "vitest";
import { openLevelStore } from "./index.ts";
import {
  batchOf,
  registerAt,
  runNode,
  scratchDirectory,
  storeErrorOf,
  createTestStore,
} from "./level-store.test-support.ts";

const index = new URL("./index.ts", import.meta.url).href;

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

describe("a directory in use", () => {
  it("cannot be opened twice in one process, and stays locked against other processes after the attempt", async () => {
    const directory = await scratchDirectory();
    const store = createTestStore(directory);
    await store.open();
    expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("LOCKED");
    const source = `
      import { openLevelStore } from ${JSON.stringify(index)};
      await openLevelStore({ directory: ${JSON.stringify(directory)} }).open().catch(({ code }) => console.log(code));`;
    const other = runNode(source);
    expect((await other.lines.next()).value, other.errors()).toBe("LOCKED");
    expect(await store.write(batchOf([], 0))).toBe(1);
    await store.close();
    expect((await createTestStore(directory).open()).sequence).toBe(1);
  });

  it("is reported as locked rather than corrupt while another process changes its files", async () => {
    const directory = await scratchDirectory();
    const store = openLevelStore({ directory });
    await store.open();
    for (let number = 1; number <= 3; number++) await store.write(batchOf([], 0));
    await store.close();
    const holder = runNode(`
      import { openLevelStore } from ${JSON.stringify(index)};
      import { readdirSync, rmSync } from "node:fs";
      const directory = ${JSON.stringify(directory)};
      await openLevelStore({ directory }).open();
      // The files as a reader sees them in the middle of a change.
      for (const name of readdirSync(directory)) if (name.endsWith(".ldb")) rmSync(directory + "/" + name);
      console.log("open");
      setInterval(() => {}, 1000);`);
    try {
      expect((await holder.lines.next()).value, holder.errors()).toBe("open");
      expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("LOCKED");
    } finally {
      holder.child.kill("SIGKILL");
    }
  });
});

describe("a process killed while it writes", () => {
  it("keeps every acknowledged batch, and leaves no partial batch", { timeout: 60_000 }, async () => {
    const directory = await scratchDirectory();
    let acknowledged = 0;
    for (const killAfter of [1, 40, 150, 400]) {
      const writer = runNode(`
        import { writeSync } from "node:fs";
        import { openLevelStore } from ${JSON.stringify(index)};
        const store = openLevelStore({ directory: ${JSON.stringify(directory)} });
        let { sequence } = await store.open();
        for (;;) {
          const ballot = { epoch: 1, counter: sequence + 1, proposer: "p" };
          const register = { promised: ballot, accepted: ballot, value: Buffer.alloc(20_000, sequence % 251) };
          const registers = [["a " + sequence, register], ["last", register], ["z " + sequence, register]];
          sequence = await store.write({ registers, meta: [], counter: sequence + 1, registersTotal: 2 * sequence + 3 });
          writeSync(1, sequence + "\\n");
        }`);
      const target = acknowledged + killAfter;
      for await (const line of { [Symbol.asyncIterator]: () => writer.lines }) {
        acknowledged = Number(line);
        if (acknowledged === target) writer.child.kill("SIGKILL");
      }
      if (writer.child.exitCode === null && writer.child.signalCode === null) await once(writer.child, "exit");
      expect(acknowledged, writer.errors()).toBeGreaterThanOrEqual(target);
      await expectAllBatchesIntact(directory, acknowledged);
    }
  });
});

/** Opens a killed writer's store and checks that every batch is complete. */
async function expectAllBatchesIntact(directory: string, acknowledged: number): Promise<void> {
  const store = openLevelStore({ directory });
  const { sequence, registers, counter } = await store.open();
  expect(sequence).toBeGreaterThanOrEqual(acknowledged);
  expect([registers, counter]).toEqual([2 * sequence + 1, sequence]);
  const numbers = Array.from({ length: sequence }, (_, number) => number);
  for (const name of ["a", "z"]) {
    const found = await store.get(numbers.map((number) => `${name} ${number}`));
    expect(found.map((register) => register?.accepted.counter)).toEqual(numbers.map((number) => number + 1));
  }
  expect((await store.get(["last"]))[0]?.accepted.counter).toBe(sequence);
  expect((await store.get([`a ${sequence}`]))[0]).toBeUndefined();
  await store.close();
}
