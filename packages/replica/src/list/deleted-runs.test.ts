import { afterEach, describe, expect, it } from "vitest";
import type { AcceptorStore } from "../api/ports.ts";
import { withPrefix } from "../encoding/keys.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

let cluster: VirtualCluster;
afterEach(() => cluster.close());

describe.each([false, true])("a list behind many tombstones, in reverse: %s", (reverse) => {
  const keyAt = (index: number) => `q/${reverse ? 9_000 - index : 1_000 + index}`;

  async function start(deleted: number) {
    const reads = { registers: 0 };
    const countReads = (store: AcceptorStore): AcceptorStore => {
      const list = store.list.bind(store);
      store.list = async (after, entriesMax, bytesMax, end) => {
        const page = await list(after, entriesMax, bytesMax);
        if (end !== undefined) reads.registers += page.entries.filter(([key]) => key < end).length;
        return page;
      };
      store.lastKeys = async (from, end = "~", limit) => {
        const keys = (await list(from, 1e6, 1e9)).entries.map(([key]) => key);
        return keys
          .filter((key) => key < end)
          .toReversed()
          .slice(0, limit);
      };
      return store;
    };
    // The tombstones are neither collected, repaired nor cached.
    const limits = { settleMs: 1e7, cachedRegistersBytesMax: 1, repair: { entriesMax: 1, everyMs: 1e7, hurryMs: 1e7 } };
    cluster = await startVirtualCluster(["a", "b", "c"], 1, { limits, store: countReads });
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const keys = Array.from({ length: deleted + 1 }, (_, index) => keyAt(index));
    await Promise.all(keys.map((key) => cluster.put(a, key, "x")));
    await Promise.all(keys.slice(0, -1).map((key) => cluster.remove(a, key)));
    const listFirst = async () => {
      reads.registers = 0;
      const query = { ...withPrefix("q/"), entriesMax: 1, bytesMax: 1e6, reverse };
      return (await a.replica.list(query, cluster.now() + 5_000)).entries[0]?.key;
    };
    return { a, b, c, reads, listFirst };
  }

  it("does not read them again while a voter is down", async () => {
    const { c, reads, listFirst } = await start(1_000);
    c.crash();
    expect(await listFirst()).toBe(keyAt(1_000));
    expect(reads.registers).toBeGreaterThan(2_000);
    expect(await listFirst()).toBe(keyAt(1_000));
    expect(reads.registers).toBeLessThan(400);
  });

  it("finds a key that was recreated among them without this node", async () => {
    const { a, b, c, listFirst } = await start(300);
    expect([await listFirst(), await listFirst()]).toEqual([keyAt(300), keyAt(300)]);
    for (const { address } of [b, c]) cluster.network.cut(a.address, address);
    await cluster.put(b, keyAt(150), "again");
    cluster.network.heal();
    expect(await listFirst()).toBe(keyAt(150));
  });
});
