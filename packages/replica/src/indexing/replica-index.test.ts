import { afterEach, describe, expect, it } from "vitest";
import type { IndexItem, IndexQuery, Indexer } from "../api/local-index.ts";
import type { AcceptorStore, FreeSpace, StoreBatch } from "../api/ports.ts";
import { decodeText } from "../encoding/text.ts";
import { type MemoryDisk, createMemoryDisk, createMemoryStore } from "../memory/store.ts";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { journalPrefix } from "./renewal-journal.ts";
import { findIndexMismatch } from "./verify.ts";

let cluster: VirtualCluster;
afterEach(() => cluster.close());

const queue = "q";

/** The settings of the stores, which a test may change, and what they have observed. */
class Stores {
  hasIndex = true;
  room: FreeSpace = "ample";
  /** The time between reading a page of registers and returning it. */
  listMs = 0;
  listed = 0;
  indexReads = 0;
  /** Writes wait for this. */
  hang: Promise<void> | undefined;
  onWritten: (batch: StoreBatch) => void = () => {};

  readonly wrap = (store: AcceptorStore): AcceptorStore => ({
    open: () => store.open(),
    get: (keys) => store.get(keys),
    list: async (...query) => {
      const page = await store.list(...query);
      this.listed += page.entries.length;
      if (this.listMs > 0) await cluster.pause(this.listMs);
      return page;
    },
    write: (batch) =>
      (this.hang?.then(() => store.write(batch)) ?? store.write(batch)).finally(() => this.onWritten(batch)),
    room: () => this.room,
    erase: () => store.erase(),
    close: () => store.close(),
    ...(this.hasIndex && {
      listIndex: store.listIndex!.bind(store),
      getIndex: (keys) => store.getIndex!(keys).finally(() => this.indexReads++),
    }),
  });
}

/** Starts nodes in which the value of each key under `w/` lists its own index entries. */
async function start({ hasIndex = true, names = ["a"], windowEntriesMax = 1 } = {}) {
  const stores = Object.assign(new Stores(), { hasIndex });
  const time = { nowMs: 0 };
  const indexer = {
    version: "1",
    selects: (key) => key.startsWith("w/"),
    itemsOf: (_, { payload }) => JSON.parse(decodeText(payload)) as IndexItem[],
    startupQueues: ["startup"],
    countdowns: {
      dueOf: (_, { ttlMs }) => time.nowMs + ttlMs,
      stamp: () => String(time.nowMs),
      resume: (stamp) => void (time.nowMs = Number(stamp ?? 0)),
    },
  } satisfies Indexer;
  const reported = new Map<string, number | undefined>();
  const stored = (key: string, current?: { version: number }) => void reported.set(key, current?.version);
  const attention = { prefix: "w/", indexer: indexer as Indexer | undefined, stored };
  const limits = { pageEntriesMax: 4, windowEntriesMax, settleMs: 100 };
  cluster = await startVirtualCluster(names, 1, { attention, limits, store: stores.wrap });
  const node = cluster.node("a");
  const index = () => node.replica.index;
  const put = (key: string | number, ...items: IndexItem[]) => cluster.put(node, `w/${key}`, JSON.stringify(items));
  const fill = (length: number) => Promise.all(Array.from({ length }, (_, at) => put(10 + at, { queue, order: at })));
  const ready = () => index().whenReady(cluster.now() + 10_000);
  const page = (query: Partial<IndexQuery> = {}) =>
    ready().then(() => index().page({ queue, entriesMax: 99, ...query }));
  const restart = async (disk = node.disk) => {
    node.crash();
    node.disk = disk;
    stores.listed = 0;
    reported.clear();
    await node.restart();
  };
  const verify = async (disk = node.disk) => {
    const store = createMemoryStore(disk.clone());
    const { meta } = await store.open();
    const [{ entries }, records] = [await store.list(undefined, 1e6, 1e9), await store.listIndex!("", undefined, 1e6)];
    expect(findIndexMismatch({ meta, registers: entries, records }, indexer)).toBeUndefined();
  };
  return { stores, time, indexer, attention, reported, node, index, put, fill, ready, page, restart, verify };
}

describe.each([true, false])("the index, on a store with index records: %s", (hasIndex) => {
  it("follows writes and deletions, and has the same entries after a restart", async () => {
    const { node, index, put, page, restart, verify } = await start({ hasIndex });
    await put("a", { queue, order: 1 }, { queue: "q2" });
    await put("b", { queue, order: 36, data: "old" });
    await put("c", { queue });
    await put("a", { queue, order: 1e12 }, { queue, order: 35, weight: 5 });
    await put("b", { queue, order: 36, data: "new" });
    await cluster.remove(node, "w/c");
    await cluster.put(node, "w/d", "the indexer throws");
    const entries = await page();
    expect(entries.map(({ key, data }) => key + data)).toEqual(["w/a", "w/bnew", "w/a"]);
    await restart();
    expect([await page(), index().count(queue), index().queues("q")]).toEqual([entries, 7, [queue]]);
    expect((await index().load(["w/a", "w/c"])).map((current) => current?.version)).toEqual([2, undefined]);
    await verify();
  });

  it("sorts and skips groups and ids that contain its separators", async () => {
    const { put, page } = await start({ hasIndex });
    const names = ["", "\0", "\u0001", "\u0001\u0002", "a", "a\0", "\ufffd", "\u{10000}"];
    const items = names.flatMap((group) => names.map((id) => ({ queue, group, id })));
    await put("\0", ...items.toReversed(), { queue, group: "\ud800" });
    const all = await page();
    expect(all).toMatchObject(items);
    for (const [at, after] of all.entries()) expect(await page({ after })).toEqual(all.slice(at + 1));
    expect(await page({ group: "a" })).toEqual(all.slice(32, 40));
    expect(await page({ after: { group: "a" } })).toEqual(all.slice(40));
  });

  it("restarts a countdown only for a new renewal", async () => {
    const { time, index, put, page, verify } = await start({ hasIndex });
    const orders: number[] = [];
    for (const renewal of ["1", "1", "2"]) {
      time.nowMs += 100;
      await put("a", { queue, countdown: { ttlMs: 5, renewal }, data: `${time.nowMs}` });
      orders.push(...(await page()).map(({ order }) => order));
    }
    expect([orders, await index().dueOf("w/a")]).toEqual([[105, 105, 305], { order: 305, renewal: "2" }]);
    await put("a");
    expect([await page(), await index().dueOf("w/a")]).toEqual([[], undefined]);
    await verify();
  });

  it("keeps a renewed entry in place until it is requeued, half a TTL early, or too late", async () => {
    const { time, index, put, page, verify } = await start({ hasIndex });
    const entries = async () => (await page()).map(({ order, data }) => `${order}:${data}`).join();
    const renew = async (nowMs: number, ttlMs = 100) => {
      time.nowMs = nowMs;
      await put("a", { queue, countdown: { ttlMs, renewal: `${nowMs}` }, data: `${nowMs}` });
      await verify();
      return entries();
    };
    expect([await renew(0), await renew(10), await renew(49)]).toEqual(["100:0", "100:", "100:"]);
    expect(await index().dueOf("w/a")).toEqual({ order: 149, renewal: "49" });
    await index().requeue((await page()).at(0)!);
    expect([await entries(), index().count(queue)]).toEqual(["149:49", 1]);
    expect([await renew(50), await renew(99), await renew(100, 98)]).toEqual(["149:", "199:99", "198:100"]);
    await put("a", { queue, countdown: { ttlMs: 100, renewal: "without data" } });
    expect(await entries()).toBe("200:");
  });

  it.each<[string, Partial<IndexItem>, string[]]>([
    ["a renewal", { countdown: { ttlMs: 120, renewal: "3" }, data: "3" }, ["120:3"]],
    ["a shorter TTL", { countdown: { ttlMs: 5, renewal: "3" }, data: "3" }, ["5:3"]],
    ["a renewal without data", { countdown: { ttlMs: 120, renewal: "3" }, data: "" }, ["120:"]],
    ["new data", { data: "3" }, ["110:3"]],
    ["a move to another queue", { queue: "other" }, []],
    ["the removal of its countdown", { countdown: undefined, order: 100, data: "" }, ["100:"]],
  ])("requeues a placeholder twice after %s", async (_, change, expected) => {
    const { index, put, page, verify } = await start({ hasIndex });
    const renewed = { queue, countdown: { ttlMs: 110, renewal: "2" }, data: "2" };
    await put("a", { queue, countdown: { ttlMs: 100, renewal: "1" }, data: "1" });
    await put("a", renewed);
    const placeholder = (await page()).at(0)!;
    await put("a", { ...renewed, ...change });
    await Promise.all([index().requeue(placeholder), index().requeue(placeholder)]);
    expect((await page()).map(({ order, data }) => `${order}:${data}`)).toEqual(expected);
    await verify();
  });

  it("includes the writes that a page of the build has missed", async () => {
    const { stores, indexer, index, put, fill, page, restart, verify } = await start({ hasIndex });
    await fill(20);
    [indexer.version, stores.listMs] = ["2", 50];
    await restart();
    await cluster.until("a page has been read", () => stores.listed > 0);
    await Promise.all([put(10), put(105, { queue, order: 50 }), put(29)]);
    await cluster.until("a page has been indexed", () => index().status.registersDone > 0);
    await expect(index().page({ queue, entriesMax: 1 })).rejects.toThrow("indexing its store (4 of 22 registers)");
    await expect(index().whenReady(cluster.now() + 1)).rejects.toMatchObject({ reason: "NOT_READY" });
    const orders = (await page()).map(({ order }) => order);
    expect([orders[0], ...orders.slice(-2), index().count(queue)]).toEqual([1, 18, 50, 19]);
    await verify();
  });
});

describe("the stored index", () => {
  it("adds nothing to the batch of a plain put", async () => {
    const { stores, node } = await start();
    await cluster.put(node, "first", "x");
    const batches: StoreBatch[] = [];
    stores.onWritten = (batch) => batches.push(batch);
    for (const key of ["first", "second"]) await cluster.put(node, key, "y");
    expect(batches.map(({ index = [], meta }) => [...index, ...meta])).toEqual([[], []]);
  });

  it("writes one record for a frequent renewal, and moves its placeholder once the disk has space", async () => {
    const { stores, index, put, page, restart, verify } = await start();
    const renew = (ttlMs: number) => put("a", { queue, countdown: { ttlMs, renewal: `${ttlMs}` }, data: "x" });
    await renew(100);
    const records: number[] = [];
    stores.onWritten = (batch) =>
      records.push((batch.index?.length ?? 0) + batch.meta.filter(([name]) => name.startsWith(journalPrefix)).length);
    for (const ttlMs of [101, 102, 103]) await renew(ttlMs);
    expect(records).toEqual([2, 1, 1]);
    await restart();
    const orders: number[] = [];
    for (const room of ["none", "low"] as const) {
      stores.room = room;
      await index().requeue((await page()).at(0)!);
      orders.push(...(await page()).map(({ order }) => order));
    }
    expect(orders).toEqual([100, 103]);
    await verify();
  });

  it("gives up moving a placeholder at the deadline if the disk hangs", async () => {
    const { stores, index, put, page } = await start();
    for (const ttlMs of [100, 101]) await put("a", { queue, countdown: { ttlMs, renewal: `${ttlMs}` }, data: "x" });
    const placeholder = (await page()).at(0)!;
    const beganAt = cluster.now();
    stores.hang = cluster.pause(10_000);
    await expect(index().requeue(placeholder, beganAt + 500)).rejects.toMatchObject({ reason: "NOT_READY" });
    expect(cluster.now() - beganAt).toBeLessThan(1_000);
    await index().requeue(placeholder);
    expect((await page()).map(({ order }) => order)).toEqual([101]);
  });

  it("reads a countdown from the store only if the register was not written recently", async () => {
    const { stores, time, put, page, ready, restart, verify } = await start();
    const renew = async (renewal: string) => {
      [time.nowMs, stores.indexReads] = [time.nowMs + 100, 0];
      await put("a", { queue, countdown: { ttlMs: 5, renewal } });
      return [stores.indexReads, ...(await page()).map(({ order }) => order)];
    };
    expect([await renew("1"), await renew("2")]).toEqual([
      [0, 105],
      [0, 205],
    ]);
    await restart();
    await ready();
    expect([await renew("2"), await renew("3")]).toEqual([
      [1, 205],
      [0, 405],
    ]);
    await put("a");
    expect(await renew("3")).toEqual([0, 505]);
    await verify();
  });

  it("omits an entry with a field of the wrong type, and keeps the node running", async () => {
    const { node, page, verify } = await start();
    await cluster.put(
      node,
      "w/a",
      JSON.stringify([
        { queue, id: 5 },
        { queue, data: null },
        { queue, id: "valid" },
      ]),
    );
    expect(await page()).toMatchObject([{ id: "valid" }]);
    await verify();
  });

  it("is ready without a scan after a restart, which reports the startup queues and resumes the clock", async () => {
    const { stores, time, reported, put, fill, ready, restart } = await start();
    await fill(10);
    time.nowMs = 70;
    await put("lease", { queue: "startup", countdown: { ttlMs: 5, renewal: "1" } });
    time.nowMs = 0;
    await restart();
    await ready();
    expect([stores.listed, [...reported.keys()], time.nowMs]).toEqual([0, ["w/lease"], 70]);
  });

  it("is rebuilt after a process without an index has written to the store", async () => {
    const { stores, put, fill, page, restart, verify } = await start();
    await fill(2);
    stores.hasIndex = false;
    await restart();
    await Promise.all([put(10), put("new", { queue, order: 9 })]);
    stores.hasIndex = true;
    await restart();
    expect((await page()).map(({ key }) => key)).toEqual(["w/11", "w/new"]);
    await verify();
  });

  it("is rebuilt on a copy of only the registers and the metadata", async () => {
    const { node, fill, page, restart } = await start();
    await fill(2);
    const disk = createMemoryDisk();
    const [source, copy] = [createMemoryStore(node.disk.clone()), createMemoryStore(disk)];
    const [head] = await Promise.all([source.open(), copy.open()]);
    const { entries } = await source.list(undefined, 10, 1e6);
    await copy.write({ ...head, registers: entries, meta: [...head.meta], registersTotal: head.registers });
    await restart(disk);
    expect(await page()).toHaveLength(2);
  });

  it("loses no entry if the process is killed after any batch of a build", async () => {
    const { stores, indexer, node, index, put, fill, ready, page, restart, verify } = await start();
    await fill(12);
    await Promise.all(Array.from({ length: 12 }, (_, at) => put(`0${at}`)));
    const disks: MemoryDisk[] = [];
    stores.onWritten = () => disks.push(node.disk.clone());
    [indexer.version, stores.listMs] = ["2", 50];
    await restart();
    // The first page has no entries, so its progress is not saved until this write.
    await cluster.until("a page has been indexed", () => index().status.registersDone > 0);
    await put("00", { queue: "other" });
    await ready();
    const listed: number[] = [];
    for (const disk of disks.splice(0)) {
      await verify(disk);
      await restart(disk);
      expect([(await page()).length, index().count(queue)]).toEqual([12, 12]);
      await verify();
      listed.push(stores.listed);
    }
    expect([...new Set(listed)]).toEqual([25, 21, 9, 5, 1, 0]);
  });

  it("is not built while the disk has no space", async () => {
    const { stores, indexer, node, fill, page, restart } = await start();
    await fill(5);
    [indexer.version, stores.room] = ["2", "none"];
    await restart();
    const { durableSequence } = node.replica.status();
    await cluster.pause(1_000);
    expect(node.replica.status()).toMatchObject({ durableSequence, index: { isReady: false } });
    stores.room = "low";
    expect(await page()).toHaveLength(5);
  });

  it("empties a window when the store is erased, and fills it from the copies when the node rejoins", async () => {
    const { node, index, put, verify } = await start({ names: ["a", "b"] });
    const events: string[] = [];
    index().openWindow({ queue, onEnter: () => events.push("enter"), onLeave: () => events.push("leave") });
    await put("a", { queue });
    const other = cluster.node("b");
    await reconfigure(other, [other]);
    await cluster.until("the store is retired", () => node.replica.status().stage.kind === "retired");
    await node.replica.reformat();
    await reconfigure(other, [other, node]);
    expect([events, index().count(queue)]).toEqual([["enter", "leave", "enter"], 1]);
    await verify();
  });

  it("serves pending work while more tombstones than fit in memory wait for a voter, and collects them later", async () => {
    const { node, put, fill, page, restart } = await start({ names: ["a", "b", "c"] });
    await fill(40);
    cluster.node("c").crash();
    await Promise.all((await page()).map(({ key }) => cluster.remove(node, key)));
    await put("work", { queue });
    await restart();
    expect(node.replica.status()).toMatchObject({ index: { isReady: true }, collection: { waiting: 40 } });
    expect(await page()).toMatchObject([{ key: "w/work" }]);
    await cluster.node("c").restart();
    await cluster.until("all are collected", () => node.replica.status().registers === 2);
  });
});

it("a subscription without an indexer finds its keys at startup, even one that is written while its page is being read", async () => {
  const { stores, attention, reported, put, fill, ready, restart } = await start();
  await fill(6);
  attention.indexer = undefined;
  await restart();
  await ready();
  stores.listMs = 50;
  await restart();
  await cluster.until("a page has been read", () => stores.listed > 0);
  await put(10);
  await ready();
  expect([...reported.values()]).toEqual([2, 1, 1, 1, 1, 1]);
});

describe("the journal of renewals", () => {
  /** Starts a node whose keys have placeholders, so that their next renewals go to the journal. */
  async function startWithPlaceholders(keys: readonly string[]) {
    const test = await start({ windowEntriesMax: 8 });
    const renew = (key: string, nowMs: number, data = `+${nowMs}`) => {
      test.time.nowMs = nowMs;
      return test.put(key, { queue, countdown: { ttlMs: 10_000, renewal: `${nowMs}` }, data });
    };
    for (const nowMs of [0, 1]) await Promise.all(keys.map((key) => renew(key, nowMs)));
    const readJournal = async () => {
      const { meta } = await createMemoryStore(test.node.disk.clone()).open();
      return [...meta].filter(([name]) => name.startsWith(journalPrefix)).map(([, record]) => record);
    };
    return { ...test, renew, readJournal };
  }

  it("replaces the countdown records of a batch, and survives a crash", async () => {
    const { stores, index, renew, page, restart, verify, readJournal } = await startWithPlaceholders(["a", "b"]);
    const written: string[] = [];
    stores.onWritten = (batch) => written.push(...(batch.index ?? []).map(([name]) => name));
    await Promise.all([renew("a", 2), renew("b", 2, "other")]);
    expect([written, (await readJournal()).length]).toEqual([[], 1]);
    expect(await index().dueOf("w/a")).toEqual({ order: 10_002, renewal: "2" });
    await restart();
    await verify();
    for (const placeholder of await page()) await index().requeue(placeholder);
    expect((await page()).map(({ order, data }) => `${order}:${data}`)).toEqual(["10002:+2", "10002:other"]);
    await verify();
  });

  it.each(["deleted", "renewed too late for its placeholder"])("yields to a key that is then %s", async (change) => {
    const { node, index, renew, restart, ready, verify } = await startWithPlaceholders(["a"]);
    await renew("a", 2);
    await (change === "deleted" ? cluster.remove(node, "w/a") : renew("a", 6_000));
    const expected = change === "deleted" ? undefined : { order: 16_000, renewal: "6000" };
    expect(await index().dueOf("w/a")).toEqual(expected);
    await restart();
    await ready();
    expect(await index().dueOf("w/a")).toEqual(expected);
    await verify();
  });

  it("stays within its size, and loses no renewal when it is emptied", async () => {
    const { index, renew, restart, verify, readJournal } = await startWithPlaceholders(["a", "b"]);
    await renew("b", 2);
    const sizes: number[] = [];
    for (let nowMs = 3; nowMs < 400; nowMs++) {
      if (nowMs === 100) await restart();
      await renew("a", nowMs);
      await verify();
      sizes.push((await readJournal()).reduce((sum, { length }) => sum + length, 0));
    }
    expect(Math.max(...sizes)).toBeLessThanOrEqual(8 * 800);
    expect(sizes).toContain(0);
    expect(await index().dueOf("w/b")).toEqual({ order: 10_002, renewal: "2" });
  });

  it("is discarded with an outdated index", async () => {
    const { indexer, renew, restart, ready, verify, readJournal } = await startWithPlaceholders(["a"]);
    await renew("a", 2);
    indexer.version = "2";
    await restart();
    await ready();
    expect(await readJournal()).toEqual([]);
    await verify();
  });
});
