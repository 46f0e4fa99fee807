import { zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { createMemoryDisk, createMemoryStore } from "../memory/index.ts";
import { StoreScan } from "./store-scan.ts";

/** Creates a scan of a store that has ten registers, with three per page. */
async function createScan() {
  const clock = createManualClock();
  const store = createMemoryStore(createMemoryDisk());
  await store.open();
  const keys = Array.from({ length: 10 }, (_, index) => `k${index}`);
  const register = { promised: ballotOf(1), accepted: zeroBallot, value: undefined };
  await store.write({
    registers: keys.map((key) => [key, register]),
    meta: [],
    counter: 1,
    registersTotal: 10,
  });
  const found: string[] = [];
  const fatal: unknown[] = [];
  const room = { isThere: true };
  const scan = new StoreScan({
    store,
    clock,
    pageEntriesMax: 3,
    pageBytesMax: 1_000,
    hasCapacity: () => room.isThere,
    onFound: (key) => found.push(key),
    onFatal: (error) => fatal.push(error),
  });
  return { clock, store, scan, keys, found, fatal, room };
}

describe("StoreScan", () => {
  it("starts after the requested delay, and reports every register once, page by page", async () => {
    const { clock, scan, keys, found } = await createScan();
    scan.begin(100);
    await clock.advance(99);
    expect(found).toEqual([]);
    await clock.advance(1);
    expect(found).toEqual(keys.slice(0, 3));
    await clock.advance(10_000);
    expect(found).toEqual(keys);
  });

  it("skips a register that is written while its page is being read", async () => {
    const { clock, store, scan, keys, found } = await createScan();
    const list = store.list.bind(store);
    store.list = async (...query) => {
      const page = await list(...query);
      scan.onWritten("k1");
      return page;
    };
    scan.onWritten("k0");
    scan.begin(0);
    await clock.advance(10_000);
    expect(found).toEqual(keys.filter((key) => key !== "k1"));
  });

  it("pauses while no more keys can be tracked, and resumes at the same position", async () => {
    const { clock, scan, keys, found, room } = await createScan();
    scan.begin(0);
    await clock.advance(0);
    room.isThere = false;
    await clock.advance(10_000);
    expect(found).toEqual(keys.slice(0, 3));
    room.isThere = true;
    await clock.advance(10_000);
    expect(found).toEqual(keys);
  });

  it("runs again if another scan is requested while one is in progress", async () => {
    const { clock, scan, keys, found } = await createScan();
    scan.begin(0);
    await clock.advance(0);
    scan.begin(0);
    await clock.advance(10_000);
    expect(found).toEqual([...keys, ...keys]);
    scan.begin(50);
    await clock.advance(10_000);
    expect(found).toHaveLength(30);
  });

  it("reports a store failure as fatal, and reads nothing after it is stopped", async () => {
    const { clock, store, scan, fatal, found } = await createScan();
    scan.begin(0);
    await clock.advance(0);
    await store.close();
    await clock.advance(1_000);
    expect(fatal).toHaveLength(1);
    const stopped = await createScan();
    stopped.scan.begin(10);
    stopped.scan.stop();
    await stopped.clock.advance(10_000);
    expect([found.length, stopped.found.length]).toEqual([3, 0]);
  });
});
