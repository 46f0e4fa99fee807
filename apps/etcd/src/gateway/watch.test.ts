import * as fc from "fast-check";
import { beforeEach, expect, it, vi } from "vitest";
import { settle } from "../log/logs.test-support.ts";
import { TestStore } from "../store/stores.test-support.ts";
import { FilterType } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import type { Gateway } from "./api.ts";
import { TestCluster, type TestWatch, bytes, call, openWatch, put, unreachable } from "./gateways.test-support.ts";
import { type Interval, IntervalTree } from "./interval-tree.ts";
import { Watcher } from "./watcher.ts";

const key = bytes("k");
const all = { key: bytes("\0"), rangeEnd: bytes("\0") };
let cluster: TestCluster;
let a: Gateway;
let watch: TestWatch;

beforeEach(async () => {
  cluster = new TestCluster();
  a = await cluster.open("a", { maxRequestBytes: 500_000, progressIntervalMs: 5_000 });
  watch = openWatch(a);
});

it("assigns, rejects and cancels watch ids in request order", async () => {
  const creations = [{ key, watchId: 1n }, { key }, { key, rangeEnd: key }, { key, watchId: 1n }, { key }];
  await watch.send(
    ...creations.map((createRequest) => ({ createRequest })),
    ...[0n, 0n, 1n].map((watchId) => ({ cancelRequest: { watchId } })),
  );
  await put(a, "k");
  expect(watch.take()).toEqual([
    "1: created at 1",
    "0: created at 1",
    "-1: mvcc: watcher range is empty",
    "-1: mvcc: duplicate watch ID provided on the WatchStream",
    "2: created at 1",
    "0: canceled",
    "1: canceled",
    "2: k@2",
  ]);
});

it("limits the size of the watched keys of all streams, and frees it when a watch or a stream ends", async () => {
  const b = await cluster.open("b", { watchBytes: 50_000 });
  const [first, create] = [openWatch(b), { createRequest: { key: new Uint8Array(10_000) } }];
  const other = b.watch({ send: () => true, fail() {} });
  await settle(other.handle(methods.watch.request.decode(methods.watch.request.encode(create))));
  await first.send(create, create, { cancelRequest: { watchId: 0n } }, create);
  other.close();
  other.close();
  await first.send(create, create);
  const rejected = "-1: the gateway has no memory for another watch";
  expect(first.take()).toEqual([
    "0: created at 1",
    rejected,
    "0: canceled",
    "1: created at 1",
    "2: created at 1",
    rejected,
  ]);
});

it.each([
  [{ startRevision: 2 }, ["0: k@2", "0: k@3", "0: k@4"]],
  [{ startRevision: 4 }, ["0: k@4"]],
  [{ filters: [FilterType.noput], prevKv: true }, ["0: k@4 after 3"]],
  [{ filters: [FilterType.nodelete] }, ["0: k@3"]],
])("a watch with %j selects its events", async (options, expected) => {
  await put(a, "k");
  await watch.send({ createRequest: { key, ...options } });
  await put(a, "k");
  await call(a, "deleteRange", { key });
  expect(watch.take().slice(1)).toEqual(expected);
});

it.each([
  [false, ["0: x@2 y@3", "0: z@4 x@5 after 2 y@5 after 3 z@5 after 4"]],
  [true, ["0: x@2 y@3", "0: z@4 x@5 after 2 ...", "0: y@5 after 3 z@5 after 4"]],
])("splits a revision only into fragments (fragment: %s)", async (fragment, expected) => {
  for (const name of "xyz") await put(a, name, 200_000);
  await call(a, "deleteRange", all);
  await watch.send({ createRequest: { ...all, startRevision: 1, prevKv: true, fragment } });
  expect(watch.take().slice(1)).toEqual(expected);
});

it("ends a stalled stream once the history of its queued fragments is compacted", async () => {
  for (const name of "xyz") await put(a, name, 200_000);
  await watch.send({ createRequest: { ...all, prevKv: true, fragment: true } });
  watch.setFull(true);
  await call(a, "deleteRange", all);
  await put(a, "k");
  await call(a, "compact", { revision: 5 });
  await vi.advanceTimersByTimeAsync(1_000);
  expect(watch.take()).toEqual(["0: created at 4", "0: x@5 after 2 y@5 after 3 ..."]);
  await call(a, "compact", { revision: 6 });
  await vi.advanceTimersByTimeAsync(1_000);
  expect(watch.take()).toEqual(["revision 5 was compacted before the client read its events"]);
});

it("progress waits for the events of a full connection", async () => {
  watch.setFull(true);
  await watch.send({ createRequest: { key } });
  for (const name of "kkx") await put(a, name);
  await watch.send({ progressRequest: {} });
  await vi.advanceTimersByTimeAsync(5_000);
  expect(watch.take()).toEqual(["0: created at 1"]);
  watch.setFull(false);
  expect(watch.take()).toEqual(["0: k@2 k@3", "-1: progress at 4"]);
});

it("reports progress only to quiet watches that have started", async () => {
  for (const options of [{ key }, { key, startRevision: 9 }, all])
    await watch.send({ createRequest: { ...options, progressNotify: true } });
  await put(a, "x");
  await watch.send({ progressRequest: {} });
  await vi.advanceTimersByTimeAsync(5_000);
  expect(watch.take().slice(3)).toEqual(["2: x@2", "0: progress at 2"]);
});

it("compaction cancels a slow watch, but not an idle one", async () => {
  await watch.send({ createRequest: { key } });
  watch.setFull(true);
  await watch.send({ createRequest: { key: bytes("x") } });
  for (const name of "xxk") await put(a, name);
  await call(a, "compact", { revision: 3 });
  watch.setFull(false);
  await put(a, "x");
  expect(watch.take().slice(2)).toEqual(["1: compacted at 3", "0: k@4"]);
});

it.each([
  [2, "0: k@2"],
  [20, "0: compacted at 20"],
])("a watch misses nothing silently if its gateway skips a compaction at %i", async (revision, expected) => {
  const b = await cluster.open("b");
  await watch.send({ createRequest: { key } });
  cluster.failure = (name) => (/^a|peer/.test(name) ? unreachable : undefined);
  for (const name of "k".padEnd(20, "x")) await put(b, name, 1_000);
  await call(b, "compact", { revision });
  for (const name of "x".repeat(20)) await put(b, name);
  cluster.failure = () => undefined;
  await vi.advanceTimersByTimeAsync(500);
  expect(watch.take().slice(1)).toEqual([expected]);
});

it("congestion spreads a large event over time, and progress does not overtake it", async () => {
  const b = await cluster.open("b", { isCongested: () => true });
  const watches = Array.from({ length: 30 }, () => openWatch(b));
  for (const each of watches) await each.send({ createRequest: { key } });
  await put(b, "k", 1_000_000);
  const last = watches.pop() as TestWatch;
  await last.send({ progressRequest: {} });
  expect(last.take()).toEqual(["0: created at 1"]);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(last.take()).toEqual(["0: k@2", "-1: progress at 2"]);
  for (const each of watches) expect(each.take()).toEqual(["0: created at 1", "0: k@2"]);
});

it("a narrow watch skips the history of other keys, and keeps the order within a revision", () => {
  const store = new TestStore();
  const write = (...names: string[]) =>
    store.run({ txn: { success: names.map((name) => ({ requestPut: { key: bytes(name) } })) } });
  write("k1");
  write("k3", ...Array.from({ length: 5_000 }, (_, index) => `x${index}`));
  write("k2", "x", "k1");
  store.run({ deleteRange: { key: bytes("k1") } });
  write("k1");
  const { encode, decode } = methods.watch.request;
  const { createRequest } = decode(encode({ createRequest: { key, rangeEnd: bytes("l") } }));
  const watcher = new Watcher(0n, createRequest!, () => {});
  watcher.addBacklog(3, 5);
  const { events, costBytes } = watcher.read(store);
  expect(events.map(({ kv }) => `${String(kv.key)}@${kv.modRevision}`)).toEqual(["k3@3", "k2@4", "k1@4", "k1@5"]);
  expect(costBytes).toBeLessThan(10_000);
});

it("the interval tree finds exactly the intervals that contain a key", async () => {
  const letter = fc.constantFrom("a", "b", "c", "d", "e", "f");
  const intervals = fc.array(fc.record({ start: letter, end: letter, isKept: fc.boolean() }), { size: "medium" });
  await fc.assert(
    fc.property(intervals, letter, (items, sought) => {
      const [tree, found] = [new IntervalTree(), new Set<Interval>()];
      for (const item of items) tree.add(item);
      for (const item of items) if (!item.isKept) tree.delete(item);
      tree.forEachContaining(sought, (item) => found.add(item));
      return items.every((item) => found.has(item) === (item.isKept && item.start <= sought && sought < item.end));
    }),
  );
});
