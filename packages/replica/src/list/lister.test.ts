import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { withPrefix } from "../encoding/keys.ts";
import { decodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";

let cluster: VirtualCluster;
beforeEach(async () => {
  // Pages are small, so that a range has several.
  cluster = await startVirtualCluster(["a", "b", "c"], 21, { limits: { pageEntriesMax: 7 } });
});
afterEach(() => cluster.close());

const listPage = async (node: TestNode, prefix: string, entriesMax = 1_000) => {
  const query = { ...withPrefix(prefix), entriesMax, bytesMax: 1_000_000 };
  const { entries, next } = await node.replica.list(query, cluster.now() + 5_000);
  return { texts: entries.map(({ key, current }) => `${key}=${decodeText(current.payload)}`), next };
};
const keyAt = (index: number) => `x${String(index).padStart(2, "0")}`;

describe("listing keys", () => {
  it("returns the keys of a prefix in order with their values, omitting deleted keys", async () => {
    const [a, b] = cluster.nodes as [TestNode, TestNode];
    await Promise.all(
      Array.from({ length: 30 }, (_, index) => cluster.put(index % 2 ? a : b, keyAt(index), `${index}`)),
    );
    await Promise.all([cluster.put(a, "w", "before"), cluster.put(a, "y", "behind"), cluster.remove(b, keyAt(3))]);
    const left = Array.from({ length: 30 }, (_, index) => index).filter((index) => index !== 3);
    const wanted = left.map((index) => `${keyAt(index)}=${index}`);
    for (const node of cluster.nodes) expect(await listPage(node, "x")).toEqual({ texts: wanted, next: undefined });
    const first = await listPage(a, "x", 4);
    expect(first).toEqual({ texts: wanted.slice(0, 4), next: keyAt(4) });
    const keys = await a.replica.list(
      { ...withPrefix("x"), entriesMax: 100, bytesMax: 1_000_000, keysOnly: true },
      cluster.now() + 5_000,
    );
    expect(keys.entries.map(({ key, current }) => [key, current.payload.length])).toEqual(
      left.map((index) => [keyAt(index), 0]),
    );
    await expect(listPage(a, "nothing")).resolves.toEqual({ texts: [], next: undefined });
  });

  it("returns all acknowledged writes even if the local store missed them", async () => {
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    await Promise.all(Array.from({ length: 10 }, (_, index) => cluster.put(a, keyAt(index), "old")));
    for (const { address } of [a, b]) cluster.network.cut(c.address, address);
    await Promise.all([0, 9].map((index) => cluster.put(a, keyAt(index), "new")));
    await cluster.remove(b, keyAt(5));
    cluster.network.heal();
    const wanted = [0, 1, 2, 3, 4, 6, 7, 8, 9].map((index) => `${keyAt(index)}=${index % 9 === 0 ? "new" : "old"}`);
    // Node c missed the writes, so its store lacks the current values of these keys.
    expect((await listPage(c, "x")).texts).toEqual(wanted);
  });
});

describe("listing keys in reverse", () => {
  it("returns all keys in descending order across pages, even if the local store missed them", async () => {
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    for (const { address } of [a, b]) cluster.network.cut(c.address, address);
    await Promise.all(Array.from({ length: 40 }, (_, index) => cluster.put(a, keyAt(index), `${index}`)));
    await Promise.all([cluster.remove(b, keyAt(39)), cluster.remove(b, keyAt(20)), cluster.put(a, "w", "before")]);
    cluster.network.heal();
    const wanted = Array.from({ length: 40 }, (_, index) => keyAt(39 - index)).filter((key) => !/39|20/.test(key));
    for (const node of [a, c]) {
      const keys: string[] = [];
      const { from, end } = withPrefix("x");
      for (let before = end; ;) {
        const query = { from, end: before, entriesMax: 9, bytesMax: 1_000_000, reverse: true };
        const { entries, next } = await node.replica.list(query, cluster.now() + 5_000);
        expect(entries.length).toBeLessThanOrEqual(9);
        keys.push(...entries.map(({ key }) => key));
        if (next === undefined) break;
        before = next;
      }
      expect(keys).toEqual(wanted);
    }
  });
});

describe("snapshot read", () => {
  const countersOf = (
    entries: readonly { readonly key: string; readonly current: { readonly payload: Uint8Array } }[],
  ) => entries.map(({ current }) => Number(decodeText(current.payload)));

  it("returns a consistent point-in-time state while a client writes, deletes and creates keys", async () => {
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    await Promise.all([cluster.put(a, "x1", "0"), cluster.put(a, "x2", "0"), cluster.put(a, "x3", "0")]);
    let isStopped = false;
    const write = async () => {
      for (let count = 1; !isStopped; count++) {
        for (const key of ["x1", "x2", "x3"]) await cluster.put(count % 2 ? a : b, key, `${count}`);
        await cluster.put(a, "x4", `${count}`);
        await cluster.remove(b, "x4");
        await cluster.pause(60);
      }
    };
    const writing = write();
    for (let round = 0; round < 40; round++) {
      const node = round % 2 ? b : c;
      const parts = { ...withPrefix("x"), entriesMax: 100, bytesMax: 1_000_000, before: undefined };
      const [x1 = 0, x2 = 0, x3 = 0] = countersOf((await node.replica.snapshot(parts, cluster.now() + 5_000)).entries);
      expect([x1 - x2, x2 - x3, x1 - x3].every((lead) => lead === 0 || lead === 1)).toBe(true);
      const keys = countersOf(await node.replica.readTogether(["x1", "x3", "none"], 1_000, cluster.now() + 5_000));
      expect([0, 1]).toContain((keys[0] ?? 0) - (keys[1] ?? 0));
    }
    isStopped = true;
    await writing;
  });

  it("fails with VALUE_TOO_LARGE if the requested keys together exceed the size limit", async () => {
    const [a] = cluster.nodes as [TestNode];
    await Promise.all(["x1", "x2"].map((key) => cluster.put(a, key, "0123456789")));
    const read = (keys: readonly string[]) => a.replica.readTogether(keys, 15, cluster.now() + 5_000);
    await expect(read(["x1", "x2"])).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
    await expect(read(["x1"])).resolves.toHaveLength(1);
  });
});

it("lists a range of 2,000 uncollected tombstones in fewer than 10 round trips", async () => {
  const names = ["a", "b", "c"];
  const [oneWayMs, count] = [5, 2_000];
  let started = 0;
  const distant = await startVirtualCluster(names, 22, {
    limits: { pageEntriesMax: 1_000 },
    transport: (transport, clock) => withOneWayLatency(transport, clock, names[started++] ?? "", () => oneWayMs),
  });
  const [a, , c] = distant.nodes as [TestNode, TestNode, TestNode];
  c.crash();
  const keys = Array.from({ length: count }, (_, index) => `job/${index}`);
  await Promise.all(keys.map((key) => distant.put(a, key, "")));
  await Promise.all(keys.map((key) => distant.remove(a, key)));
  const startedAt = distant.now();
  const query = { ...withPrefix("job/"), entriesMax: 10, bytesMax: 1_000_000 };
  await expect(a.replica.list(query, startedAt + 5_000)).resolves.toEqual({ entries: [], next: undefined });
  const roundTrips = (distant.now() - startedAt) / (2 * oneWayMs);
  await distant.close();
  expect(roundTrips).toBeLessThan(10);
});
