import { mapConcurrently } from "@quorate/primitives";
import { afterEach, describe, expect, it } from "vitest";
import type { AcceptorStore, FreeSpace } from "./api/ports.ts";
import { defaultReplicaLimits } from "./default-limits.ts";
import { isStoredOn } from "./repair/repair.test-support.ts";
import { type TestNode, changeMembersTo, reconfigure, toTargets } from "./test-support/cluster.test-support.ts";
import { Links } from "./test-support/links.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);

let cluster: VirtualCluster;
let links: Links;
/** The free space of the third node. */
let room: FreeSpace;
let stores: AcceptorStore[];
afterEach(() => cluster.close());

async function start(...names: string[]): Promise<readonly [TestNode, TestNode, TestNode]> {
  [links, room] = [new Links(), "ample"];
  stores = [];
  cluster = await startVirtualCluster(names, seed, {
    limits: defaultReplicaLimits,
    transport: links.transport,
    store: (store) => (stores.push(store) === 3 ? Object.assign(store, { room: () => room }) : store),
  });
  return [...cluster.nodes] as [TestNode, TestNode, TestNode];
}

function put(node: TestNode, key: string, bytes: number): Promise<unknown> {
  return cluster.change(node, key, () => ({ kind: "write", payload: new Uint8Array(bytes), output: undefined }));
}

/** Writes the values at unlimited speed, and returns their total size. */
async function load(node: TestNode, count: number, bytes: number): Promise<number> {
  const keys = Array.from({ length: count }, (_, index) => `k${index}`);
  await mapConcurrently(keys, 60, (key) => put(node, key, bytes));
  return count * bytes;
}

/** Runs a transfer beside small puts through `node`, each of which must succeed. */
async function measure(node: TestNode, megabits: number, roundTripMs: number, transfer: () => Promise<unknown>) {
  Object.assign(links, { bytesPerMs: 125 * megabits, roundTripMs, sentBytes: 0 });
  const startedAtMs = cluster.now();
  let tookMs: number | undefined;
  const ended = transfer().finally(() => (tookMs = cluster.now() - startedAtMs));
  ended.catch(() => undefined);
  let putMsMax = 0;
  for (let count = 0; tookMs === undefined; count++) {
    const putAtMs = cluster.now();
    await put(node, `a${count}`, 1);
    putMsMax = Math.max(putMsMax, cluster.now() - putAtMs);
    await cluster.pause(100);
  }
  await ended;
  return { tookMs, putMsMax, sentBytes: links.sentBytes };
}

describe("adding a voter (R54)", () => {
  it.each([
    [10, 400, 20_000],
    [100, 400, 100_000],
    [10, 32, 256_000],
    [8, 64, 262_144],
    [24, 64, 262_144],
  ])("at %d Mbit/s sends %d values of %d bytes once, at nearly the link's rate", async (megabits, count, size) => {
    const [a] = await start("a");
    const [bytes, b] = [await load(a, count, size), await cluster.add("b")];
    const { tookMs, putMsMax, sentBytes } = await measure(a, megabits, 20, () => reconfigure(a, [a, b]));
    expect(b.replica.status().registers).toBeGreaterThan(count);
    expect(sentBytes).toBeLessThan(1.05 * bytes);
    expect(tookMs).toBeLessThan((1.3 * bytes) / links.bytesPerMs);
    expect(putMsMax).toBeLessThan(1_000);
  });

  it("sends a value only once even if it takes longer than the retry interval", async () => {
    const [a] = await start("a");
    const [bytes, b] = [await load(a, 8, 1_000_000), await cluster.add("b")];
    const { sentBytes } = await measure(a, 10, 20, () => reconfigure(a, [a, b]));
    expect(sentBytes).toBeLessThan(1.05 * bytes);
  });

  it("keeps enough in flight for a disk whose syncs take 200 ms", async () => {
    const [a] = await start("a");
    const [bytes, b] = [await load(a, 200, 200_000), await cluster.add("b")];
    const store = stores.at(1)!;
    const write = store.write.bind(store);
    store.write = (batch) => cluster.pause(200).then(() => write(batch));
    const { tookMs } = await measure(a, 1_000, 2, () => reconfigure(a, [a, b]));
    // One value per sync would reach 1 MB/s.
    expect(bytes / tookMs).toBeGreaterThan(4_000);
  });

  it("names the new voter's disk if it fills up during the copy", async () => {
    const [a, b] = await start("a", "b");
    await load(a, 100, 50_000);
    const c = await cluster.add("c");
    Object.assign(links, { bytesPerMs: 1_000, roundTripMs: 20 });
    const change = changeMembersTo(a, toTargets([a, b, c]), {}, cluster.now() + 600_000);
    await cluster.until("the copy", () => c.replica.status().registers > 10);
    room = "low";
    await expect(change).rejects.toThrow("the disk is full");
  });

  it("copies 200 MB over 1 Gbit/s and 200 ms within 15 s", async () => {
    const [a, b, c] = await start("a", "b", "c");
    const [bytes, d] = [await load(a, 2_000, 100_000), await cluster.add("d")];
    const { tookMs, sentBytes } = await measure(a, 1_000, 200, () => reconfigure(a, [a, b, c, d]));
    expect(tookMs).toBeLessThan(15_000);
    expect(sentBytes).toBeLessThan(1.05 * bytes);
  });
});

describe("replacing five voters over one uplink of 10 Mbit/s (R54)", () => {
  it.each([
    [40, 20_000, 500],
    // A put may wait for one value in each of its phases.
    [3, 1_000_000, 2_000],
  ])("sends %d values of %d bytes once to each, and delays no put by %d ms", async (count, size, delayMsMax) => {
    const [a] = await start("a", "b", "c", "d", "e");
    const bytes = 5 * (await load(a, count, size));
    const added = await mapConcurrently(["f", "g", "h", "i", "j"], 1, (name) => cluster.add(name));
    links.isUplinkShared = true;
    const { tookMs, putMsMax, sentBytes } = await measure(a, 10, 20, () => reconfigure(a, added));
    expect(putMsMax).toBeLessThan(delayMsMax);
    expect(sentBytes).toBeLessThan(1.05 * bytes);
    expect(tookMs).toBeLessThan((1.3 * bytes) / links.bytesPerMs);
  });
});

describe("with one voter down and another far behind (R54)", () => {
  async function fallBehind() {
    const [a, b, c] = await start("a", "b", "c");
    c.crash();
    const bytes = await load(a, 400, 100_000);
    await c.restart();
    // A restarted voter serves nothing until the others have confirmed that its disk is current (R19).
    await put(c, "returned", 1);
    b.crash();
    return { a, c, bytes };
  }

  // The accepts for the failed voter count too, and so do the values that a coordinator must first read.
  it.each([
    ["that has the data", "a", 3],
    ["that is behind", "c", 4],
  ])("the voter %s replaces the failed one", async (_, coordinator, copies) => {
    const { a, c, bytes } = await fallBehind();
    const d = await cluster.add("d");
    const change = () => reconfigure(cluster.node(coordinator), [a, c, d]);
    const { tookMs, putMsMax, sentBytes } = await measure(a, 100, 20, change);
    expect(sentBytes).toBeLessThan(1.05 * copies * bytes);
    expect(tookMs).toBeLessThan((3 * bytes) / links.bytesPerMs);
    expect(putMsMax).toBeLessThan(1_000);
  });

  it("repair leaves room for small writes", async () => {
    const { a, c } = await fallBehind();
    const repair = () =>
      cluster.until("the repair", () =>
        c.replica.status().standings.some(({ node, isBehind }) => node === "c" && !isBehind),
      );
    const { putMsMax } = await measure(a, 20, 20, repair);
    expect(c.replica.status().registers).toBeGreaterThan(400);
    expect(putMsMax).toBeLessThan(1_000);
  });

  it("repair does not take large values that need rounds for as small as the first ones", async () => {
    const [a, b, c] = await start("a", "b", "c");
    await put(c, "before", 1);
    c.crash();
    // The ballots of a burst are all below the ceiling of the failed store (M13).
    const keys = Array.from({ length: 48 }, (_, index) => `k${100 + index}`);
    await Promise.all(keys.map((key, index) => put(a, key, index < 32 ? 20 : 100_000)));
    await c.restart();
    await put(c, "returned", 1);
    b.crash();
    const repair = () => mapConcurrently(keys, 1, (key) => cluster.until(key, () => isStoredOn(c, key)));
    expect((await measure(a, 10, 20, repair)).putMsMax).toBeLessThan(1_000);
  });
});

describe("with one voter down and another full (R55)", () => {
  const reserveBytes = 256 * 1024;

  async function fillDisk() {
    const [a, b, c] = await start("a", "b", "c");
    room = "low";
    await load(a, 100, 50_000);
    b.crash();
    return { a, b, c };
  }

  async function storedBytesOf(node: TestNode): Promise<number> {
    const store = stores.at(cluster.nodes.indexOf(node))!;
    const { entries } = await store.list(undefined, 1_000, Number.MAX_SAFE_INTEGER);
    return entries.reduce((sum, [, { value }]) => sum + (value?.length ?? 0), 0);
  }

  it("the failed one is replaced, and the full one stores nothing", async () => {
    const { a, c } = await fillDisk();
    const d = await cluster.add("d");
    await reconfigure(a, [a, c, d]);
    expect(await storedBytesOf(c)).toBeLessThan(10_000);
    expect(await storedBytesOf(d)).toBeGreaterThan(5_000_000);
    await put(d, "later", 1);
  });

  it.each(["free space", "choose members"])(
    'a change whose new majority needs the full one is aborted, and the advice "%s" works',
    async (advice) => {
      const { a, b, c } = await fillDisk();
      const d = await cluster.add("d");
      await cluster.pause(defaultReplicaLimits.change.reachMs);
      const grow = () => changeMembersTo(a, toTargets([a, b, c, d]), { allowDegraded: true });
      await expect(grow()).rejects.toThrow(
        new RegExp(`c would have to store the writes that it missed, but its disk is full.*${advice}`),
      );
      expect(await storedBytesOf(c)).toBeLessThan(reserveBytes + 2 * 50_000);
      await cluster.remove(a, "k0");
      const e = await cluster.add("e");
      if (advice === "free space") room = "ample";
      await changeMembersTo(a, toTargets(advice === "free space" ? [a, b, c, e] : [a, c, e]), { allowDegraded: true });
      expect(await storedBytesOf(e)).toBeGreaterThan(4_900_000);
    },
  );

  it("a key that another voter keeps writing does not hold up the change", async () => {
    const { a, b, c } = await fillDisk();
    await b.restart();
    const d = await cluster.add("d");
    links.roundTripMs = 20;
    let isOver = false;
    const writing = (async () => {
      while (!isOver) await put(b, "busy", 10).catch(() => cluster.pause(10));
    })();
    const startedAtMs = cluster.now();
    await reconfigure(a, [a, b, d]).finally(() => (isOver = true));
    await writing;
    expect(cluster.now() - startedAtMs).toBeLessThan(defaultReplicaLimits.change.reachMs);
    expect(await storedBytesOf(c)).toBeLessThan(reserveBytes);
  });

  it("copies do not wait for a full voter that is behind", async () => {
    const { a, b, c } = await fillDisk();
    await b.restart();
    const [d, startedAtMs] = [await cluster.add("d"), cluster.now()];
    await changeMembersTo(a, toTargets([a, c, d]), { allowDegraded: true });
    expect(cluster.now() - startedAtMs).toBeLessThan(defaultReplicaLimits.change.reachMs);
  });
});

it("large puts that queue on a narrow link succeed, and are sent once (R54)", async () => {
  const [a] = await start("a", "b", "c");
  Object.assign(links, { bytesPerMs: 2_000, roundTripMs: 20, sentBytes: 0 });
  const bytes = await load(a, 60, 100_000);
  expect(links.sentBytes).toBeLessThan(2.05 * bytes);
});

describe("a write of 1 MB (R87)", () => {
  const write = () => ({ kind: "write", payload: new Uint8Array(1e6), output: undefined }) as const;

  it("reaches each voter once over a slow link", async () => {
    const [a] = await start("a", "b", "c");
    Object.assign(links, { bytesPerMs: 250, roundTripMs: 20, sentBytes: 0 });
    const startedAtMs = cluster.now();
    await a.replica.change("k", write, startedAtMs + 60_000);
    expect(cluster.now() - startedAtMs).toBeLessThan(4_500);
    expect(links.sentBytes).toBeLessThan(2.1e6);
  });

  it("is not copied by repair while it is on its way to the slowest voter", async () => {
    const [a, b, c] = await start("a", "b", "c");
    await cluster.pause(10_000);
    Object.assign(links, { bytesPerMs: 250, roundTripMs: 20, sentBytes: 0, isUplinkShared: true });
    await a.replica.change("k", write, cluster.now() + 60_000);
    for (const node of [b, c]) await cluster.until("the value has arrived", () => isStoredOn(node, "k"));
    expect(links.sentBytes).toBeLessThan(2.1e6);
  });

  it("is sent again within the default timeout if it was lost", async () => {
    const [a] = await start("a", "b", "c");
    const startedAtMs = cluster.now();
    cluster.network.filter(() => (cluster.now() < startedAtMs + 500 && links.sentBytes > 0 ? "drop" : "deliver"));
    links.sentBytes = 0;
    await a.replica.change("k", write, startedAtMs + 5_000);
    expect(links.sentBytes).toBeGreaterThan(3.9e6);
  });
});
