import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { batchOf, requireDefined, registerAt, scratchDirectory, createTestStore } from "./level-store.test-support.ts";

const keys = 3_000;

async function createFilledStore() {
  const store = createTestStore(await scratchDirectory());
  await store.open();
  const registers = Array.from({ length: keys }, (_, at) => [`key ${at}`, registerAt(1, 200)] as const);
  await store.write(batchOf(registers, keys));
  return store;
}

it("a snapshot that is closed while pages are being read does not fail the store", async () => {
  const store = await createFilledStore();
  for (let turns = 0; turns < 20; turns++) {
    const snapshot = requireDefined(store.snapshot?.());
    // Each of these pages takes several calls to LevelDB.
    const pages = Promise.all([250, keys].map((entriesMax) => snapshot.list(undefined, entriesMax, 1e9)));
    for (let turn = 0; turn < turns; turn++) await nextTurn();
    const [[short, long]] = await Promise.all([pages, snapshot.close()]);
    expect([undefined, 250]).toContain(short?.entries.length);
    expect([undefined, keys]).toContain(long?.entries.length);
    expect(await snapshot.list(undefined, 1, 1e9)).toBeUndefined();
  }
  expect(await store.get(["key 0"])).toEqual([registerAt(1, 200)]);
});

it("a store closes while a page of a snapshot is being read", async () => {
  const store = await createFilledStore();
  const snapshot = requireDefined(store.snapshot?.());
  const page = Promise.allSettled([snapshot.list(undefined, keys, 1e9)]);
  await nextTurn();
  await expect(Promise.all([snapshot.close(), store.close(), page])).resolves.toHaveLength(3);
});
