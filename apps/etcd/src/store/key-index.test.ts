import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SortOrder } from "../wire/messages.ts";
import { KeyIndex } from "./key-index.ts";
import { fromKey, toKey } from "./keys.ts";
import { TestStore } from "./stores.test-support.ts";

it("lists and counts at any revision while blocks split and merge", async () => {
  const numbers = await fc.sample(fc.noBias(fc.nat(8999)), { seed: Number(process.env["SEED"]), numRuns: 20_000 });
  const name = () => String(1000 + numbers.pop()!);
  const store = new TestStore();
  const snapshots = new Map<number, string[]>();
  let keys: string[] = [];
  for (let round = 1; round <= 40; round++) {
    const added = Array.from({ length: round % 2 ? 700 : 2 }, name);
    const [from, to] = round % 4 ? ["0", "0"] : [name(), name()];
    const puts = added.map((key) => ({ requestPut: { key: fromKey(key) } }));
    const deletion = { requestDeleteRange: { key: fromKey(from), rangeEnd: fromKey(to) } };
    store.run({
      txn: { success: [...puts, { requestRange: { key: fromKey("0"), rangeEnd: fromKey("z") } }, deletion] },
    });
    keys = [...new Set([...keys, ...added])].filter((key) => key < from || key >= to).toSorted();
    snapshots.set(store.revision, keys);
    if (round % 3 === 0) store.run({ compact: { revision: store.revision - 1 } });
    for (const [revision, snapshot] of [...snapshots].filter(([at]) => at >= store.compactRevision).toReversed()) {
      const [start, end] = [name(), name()].toSorted() as [string, string];
      const expected = snapshot.filter((key) => key >= start && key < end);
      const sortOrder = round % 3;
      if (sortOrder === SortOrder.descend) expected.reverse();
      const { kvs, count } = store.list({
        key: fromKey(start),
        rangeEnd: fromKey(end),
        revision,
        limit: 600,
        sortOrder,
      });
      expect([count, kvs.map(({ key }) => toKey(key)).join()]).toEqual([
        expected.length,
        expected.slice(0, 600).join(),
      ]);
      expect(store.list({ revision, countOnly: true }).count).toBe(snapshot.length);
    }
  }
});

it("does not visit the remaining keys for each page of a list", () => {
  const index = new KeyIndex();
  const fields = { createRevision: 2, modRevision: 2, lease: 0n, value: fromKey("") };
  let visits = 0;
  const get = () => ++visits;
  for (let key = 10_000; key < 20_000; key++) {
    index.append(Object.defineProperty({ ...fields, key: String(key), version: 1 }, "version", { get }));
  }
  for (let key = 10_000; key < 20_000; key += 500) {
    expect(index.count({ start: String(key), end: undefined }, 2)).toBe(20_000 - key);
  }
  expect(visits).toBeLessThan(20_000);
});
