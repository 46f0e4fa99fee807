import { describe, expect, it, onTestFinished } from "vitest";
import type { IndexEntry } from "../api/local-index.ts";
import { MemoryIndexRecords } from "../memory/index-records.ts";
import { seededRandom } from "../test-support/cluster.test-support.ts";
import { ManualClock } from "../test-support/manual-clock.test-support.ts";
import { createEntry, decodeEntry, spanOf } from "./positions.ts";
import { RangeReader } from "./replica-index.ts";
import { QueueWindow } from "./window.ts";

const queue = "q";
let keyAt = (_order: number): string => "k";
const entryAt = (order: number, data = "") => createEntry({ queue, group: "", order, key: keyAt(order), id: "", data });

function useKeys(keyOf: typeof keyAt): void {
  keyAt = keyOf;
  onTestFinished(() => void (keyAt = () => "k"));
}

/** Opens a window on the orders below `count`. A read returns, after 2 ms, what the queue held when it began. */
function openWindow(entriesMax: number, count: number, onEnter: (entry: IndexEntry) => void = () => {}) {
  const [clock, records, held] = [new ManualClock(), new MemoryIndexRecords(), new Map<number, string>()];
  records.apply(Array.from({ length: count }, (_, order) => [entryAt(order).position, ""]));
  const readsFrom: string[] = [];
  const listIndex = async (from: string, end: string | undefined, limit: number) => {
    readsFrom.push(from);
    const found = records.listIndex(from, end, limit);
    await clock.sleep(2);
    return found;
  };
  const reader = new RangeReader({ records: { listIndex, getIndex: async () => [] }, counts: new Map([[queue, 1]]) });
  const window = new QueueWindow({
    queue,
    entriesMax,
    clock,
    read: (span, limit) => reader.read({ queue }, span, limit),
    onEnter: (entry) => {
      expect(held.set(entry.order, entry.data).size).toBeLessThanOrEqual(3 * entriesMax);
      onEnter(entry);
    },
    onLeave: ({ order }) => expect(held.delete(order)).toBe(true),
    onError: (error) => expect.unreachable(String(error)),
    onClose: () => {},
  });
  window.start();
  const write = (order: number, data: string | undefined) => {
    const entry = entryAt(order, data);
    const [before] = records.getIndex([entry.position]);
    if (before === data) return;
    records.apply([[entry.position, data]]);
    if (before === undefined) reader.onAdded(entry);
    window.onChange({
      kind: data === undefined ? "removed" : before === undefined ? "added" : "updated",
      entry,
      isOwn: false,
    });
  };
  const stored = () =>
    records
      .listIndex("", undefined, Infinity)
      .map(decodeEntry)
      .map(({ order, data }) => [order, data] as const);
  return { clock, window, reader, readsFrom, held, write, stored };
}

describe.each([1, 2, 5])("a window of %i entries", (entriesMax) => {
  const random = seededRandom(Number(process.env["SEED"]) + entriesMax);
  const below = (limit: number) => random.uint32() % limit;

  it("holds the first entries of a queue that changes while it is read", async () => {
    const { clock, held, write, stored } = openWindow(entriesMax, 12);
    for (let round = 0; round < 200; round++) {
      for (let step = 0; step < 12; step++) {
        write(below(12), [undefined, undefined, "a", "b"][below(4)]);
        if (below(4) === 0) await clock.advance(1);
      }
      await clock.advance(50);
      expect(held).toEqual(new Map(stored().slice(0, held.size)));
      expect(held.size).toBeLessThanOrEqual(entriesMax);
      expect(held.size).toBeGreaterThanOrEqual(Math.min(stored().length, entriesMax / 2));
    }
  });

  it.each(["short", "mixed"])("loses no entry that is postponed, with %s keys", async (keys) => {
    if (keys === "mixed") useKeys((order) => "k".repeat(order % 3 === 1 ? 1_000 : 1));
    const { clock, window, held, write, stored } = openWindow(entriesMax, 40);
    for (let step = 0; step < 5_000 && (step < 600 || stored().length > 0); step++) {
      if (step < 600) write(below(40), [undefined, "a", "b"][below(3)]);
      const order = [...held.keys()][below(held.size)];
      if (order !== undefined && below(3) === 0) write(order, undefined);
      else if (order !== undefined) window.postpone(entryAt(order), below(10));
      await clock.advance(1);
    }
    await clock.advance(50);
    expect([stored(), held.size, window.holdsAll]).toEqual([[], 0, true]);
  });

  it("reaches the entries behind failing ones, and retries those while sleeping ones fill it", async () => {
    const attempts = Array.from({ length: 50 }, () => 0);
    const { clock, window, held } = openWindow(entriesMax, 100, (entry) => {
      if (entry.order >= attempts.length) return;
      attempts[entry.order] = (attempts[entry.order] ?? 0) + 1;
      window.postpone(entry, 1);
    });
    await clock.advance(500);
    expect(held.has(50)).toBe(true);
    expect(Math.min(...attempts.slice(entriesMax))).toBeGreaterThan(2);
  });

  it("reads nothing for entries that are postponed indefinitely, until retryNow", async () => {
    const entered: number[] = [];
    const { clock, window } = openWindow(entriesMax, 20, (entry) => {
      entered.push(entry.order);
      window.postpone(entry, Infinity);
    });
    await clock.advance(60_000);
    expect([entered.length, window.holdsAll]).toEqual([20, false]);
    window.retryNow();
    await clock.advance(60_000);
    expect(entered.slice(20)).toEqual(entered.slice(entriesMax, 20));
  });
});

it("a window holds fewer entries with long keys, and stops reading when it is full", async () => {
  useKeys(() => "k".repeat(1_000));
  const { clock, held, write, readsFrom } = openWindow(80, 100);
  await clock.advance(100);
  expect([held.size, readsFrom.length]).toEqual([10, 1]);
  for (let order = 0; order < 100; order++) {
    expect(held.has(order)).toBe(true);
    write(order, undefined);
    await clock.advance(5);
    expect(held.size).toBeLessThanOrEqual(10);
  }
});

it("skipping entries reveals the last one, and the skipped ones then enter in order", async () => {
  const entered = new Set<number>();
  const { clock, window, held, write } = openWindow(4, 100, (entry) => {
    entered.add(entry.order);
    if (entry.order < 99) window.skip(entry);
  });
  await clock.advance(1_000);
  expect(held.has(99)).toBe(true);
  for (let order = 0; order < 100; order++) {
    expect(held.has(order)).toBe(true);
    write(order, undefined);
    await clock.advance(10);
  }
  expect([entered.size, held.size, window.holdsAll]).toEqual([100, 0, true]);
});

it("a read starts behind the deleted entries of a queue, but before one that was added meanwhile", async () => {
  const { clock, window, reader, readsFrom, write } = openWindow(1, 10);
  window.close();
  await clock.advance(10);
  const readFirst = async () => (await clock.run(reader.read({ queue }, spanOf({ queue }), 1)))[0]?.order;
  for (let order = 0; order < 8; order++) write(order, undefined);
  expect(await readFirst()).toBe(8);
  const reading = readFirst();
  expect(readsFrom.at(-1)).toBe(entryAt(8).position);
  write(3, "");
  await reading;
  expect(await readFirst()).toBe(3);
});

it("reports a write whose entry a read has already found", async () => {
  const entered: number[] = [];
  const { clock, window } = openWindow(2, 2, ({ order }) => entered.push(order));
  await clock.advance(10);
  window.onChange({ kind: "removed", entry: entryAt(1), isOwn: true });
  window.onChange({ kind: "added", entry: entryAt(0), isOwn: true });
  expect(entered).toEqual([0, 1, 0]);
});
