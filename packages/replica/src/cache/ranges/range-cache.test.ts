import type { ProposerId, Register } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { AcceptorStore, StorePage } from "../../api/ports.ts";
import { compareKeys } from "../../encoding/keys.ts";
import { seededRandom } from "../../test-support/cluster.test-support.ts";
import { RangeCache } from "./range-cache.ts";
import { type StoreRanges, scanRange } from "./range-scan.ts";

const keyOf = (index: number) => `k${String(index).padStart(3, "0")}`;
const registerAt = (counter: number, value = new Uint8Array(1)): Register => {
  const ballot = { epoch: 1, counter, proposer: "p" as ProposerId };
  return { promised: ballot, accepted: ballot, value };
};

/** Creates a store that calls `meanwhile` between reading a page and returning it. */
function createStore(registers: Map<string, Register>, meanwhile: () => void) {
  const reads: string[] = [];
  const list = async (after: string | undefined, entriesMax: number, _bytesMax: number, end?: string) => {
    const all = [...registers]
      .filter(([key]) => compareKeys(key, after ?? "") > 0 && (end === undefined || compareKeys(key, end) < 0))
      .toSorted(([one], [other]) => compareKeys(one, other));
    reads.push(after ?? "");
    const page: StorePage = { entries: all.slice(0, entriesMax), last: all.length <= entriesMax };
    await Promise.resolve();
    meanwhile();
    return page;
  };
  return { store: { list } as unknown as AcceptorStore, reads };
}

const createScanContext = (store: AcceptorStore, ranges: RangeCache): StoreRanges => {
  return { store, ranges, pageEntriesMax: 40, pageBytesMax: 1e6, total: () => 0 };
};

describe("RangeCache", () => {
  it("always matches the store under random writes and concurrent listings", async () => {
    let reads = 0;
    for (let seed = 1; seed <= 30; seed++) {
      const random = seededRandom(seed);
      const randomBelow = (limit: number) => random.uint32() % limit;
      const registers = new Map<string, Register>();
      let counter = 0;
      const bytesMax = seed % 3 === 0 ? 20_000 : 1e9;
      const ranges = new RangeCache(bytesMax, (bytes) => expect(bytes).toBeLessThanOrEqual(bytesMax));
      const writeRandomRegister = () => {
        const key = keyOf(randomBelow(200));
        const isPromise = randomBelow(4) === 0;
        const register = isPromise ? { ...registerAt(++counter), value: undefined } : registerAt(++counter);
        if (randomBelow(4) === 0) registers.delete(key);
        else registers.set(key, register);
        ranges.written(key, registers.get(key));
      };
      const disk = createStore(registers, () => {
        for (let left = randomBelow(4); left > 0; left--) writeRandomRegister();
      });
      const context = createScanContext(disk.store, ranges);
      for (let step = 0; step < 200; step++) {
        for (let left = randomBelow(3); left > 0; left--) writeRandomRegister();
        const [after, end] = [keyOf(randomBelow(200)), randomBelow(2) === 0 ? keyOf(randomBelow(250)) : undefined];
        const body = {
          kind: "scan",
          after,
          values: false,
          entriesMax: 1 + randomBelow(50),
          ...(end && { end }),
        } as const;
        const readsBefore = disk.reads.length;
        const page = await scanRange(body, context);
        // A page read from disk may be older than a concurrent write, so check only cache hits.
        if (disk.reads.length > readsBefore) continue;
        const wanted = [...registers].filter(([key, { value }]) => {
          const isIn = compareKeys(key, after) > 0 && (end === undefined || compareKeys(key, end) < 0);
          return value !== undefined && isIn && (page.end === undefined || compareKeys(key, page.end) <= 0);
        });
        const shown = page.keys.map((key, index) => [key, page.ballots[index]?.counter]);
        const held = wanted.map(([key, { accepted }]) => [key, accepted.counter] as const);
        expect(shown).toEqual(held.toSorted(([one], [other]) => compareKeys(one, other)));
      }
      reads += disk.reads.length;
    }
    expect(reads).toBeLessThan(5_000);
  });

  it("returns only the checksum to a requester that has the same registers", async () => {
    const registers = new Map(Array.from({ length: 30 }, (_, index) => [keyOf(index), registerAt(index + 1)]));
    const { store, reads } = createStore(registers, () => undefined);
    const context = createScanContext(store, new RangeCache(1e9, () => undefined));
    const request = { kind: "scan", after: keyOf(4), values: true, entriesMax: 10 } as const;
    const { keys, end, sum } = await scanRange(request, context);
    expect([keys.length, end]).toEqual([10, keyOf(14)]);
    const comparison = { ...request, end: `${end}\u0000`, sum: sum as number };
    expect(await scanRange(comparison, context)).toMatchObject({ keys: [], end: undefined, sum });
    context.ranges.written(keyOf(7), registerAt(99));
    expect((await scanRange(comparison, context)).keys).toEqual(keys);
    expect(reads).toEqual([keyOf(4)]);
  });

  it("limits the number of cached ranges, even if they are empty", async () => {
    const { store, reads } = createStore(new Map(), () => undefined);
    const context = createScanContext(store, new RangeCache(1e9, () => undefined));
    const list = (index: number) => {
      const [after, end] = [`${keyOf(index)}a`, `${keyOf(index)}b`];
      return scanRange({ kind: "scan", after, end, values: false, entriesMax: 9 }, context);
    };
    for (let index = 0; index < 300; index++) await list(index);
    await list(299);
    expect(reads).toHaveLength(300);
    await list(0);
    expect(reads).toHaveLength(301);
  });

  it("does not queue more written values than fit into the cache", async () => {
    const { store, reads } = createStore(new Map([[keyOf(1), registerAt(1)]]), () => undefined);
    const taken: number[] = [];
    const context = createScanContext(store, new RangeCache(100_000, (bytes) => taken.push(bytes)));
    const list = () => scanRange({ kind: "scan", after: "", end: "l", values: false, entriesMax: 9 }, context);
    await list();
    context.ranges.written(keyOf(1), registerAt(2, new Uint8Array(60_000)));
    context.ranges.written("outside", registerAt(2, new Uint8Array(60_000)));
    expect(Math.floor((taken.at(-1) ?? 0) / 60_000)).toBe(1);
    await list();
    expect(reads).toHaveLength(1);
  });

  it("is cleared by the writes between listings that do not use it, as in the deletion of a prefix", async () => {
    const { store } = createStore(new Map([[keyOf(1), registerAt(1)]]), () => undefined);
    const taken: number[] = [];
    const context = createScanContext(store, new RangeCache(1e9, (bytes) => taken.push(bytes)));
    for (let page = 0; page < 5; page++) {
      await scanRange({ kind: "scan", after: keyOf(2 * page), end: keyOf(2 * page + 2), values: false }, context);
      for (let index = 0; index < 1_000; index++) context.ranges.written(keyOf(1), registerAt(2));
    }
    expect(taken.at(-1)).toBe(0);
  });

  it("does not apply an outdated write to a range that it caches after it was empty", async () => {
    const large = registerAt(1, new Uint8Array(9_000));
    const registers = new Map([["x", large]]);
    const { store } = createStore(registers, () => undefined);
    const context = createScanContext(store, new RangeCache(5_000, () => undefined));
    const list = (after: string, end: string) => scanRange({ kind: "scan", after, end, values: false }, context);
    const write = (counter: number) => {
      registers.set("k", registerAt(counter));
      context.ranges.written("k", registerAt(counter));
    };
    await list("j", "l");
    write(2);
    // This range does not fit, and evicts all others first.
    await list("w", "y");
    write(3);
    await list("j", "l");
    expect((await list("j", "l")).ballots.map(({ counter }) => counter)).toEqual([3]);
  });

  it("is cleared after many writes without a listing", async () => {
    const { store, reads } = createStore(new Map([[keyOf(1), registerAt(1)]]), () => undefined);
    const taken: number[] = [];
    const context = createScanContext(store, new RangeCache(1e9, (bytes) => taken.push(bytes)));
    const list = () => scanRange({ kind: "scan", after: "", values: false, entriesMax: 9 }, context);
    await list();
    await list();
    expect(reads).toHaveLength(1);
    for (let index = 0; index < 5_000; index++) context.ranges.written(`other ${index}`, registerAt(1));
    expect(taken.at(-1)).toBe(0);
    await list();
    expect(reads).toHaveLength(2);
  });
});
