import { mapConcurrently } from "@quorate/primitives";
import { afterEach, describe, expect, it } from "vitest";
import type { AcceptorStore } from "./api/ports.ts";
import { defaultReplicaLimits } from "./default-limits.ts";
import { keyAfter } from "./encoding/keys.ts";
import { type TestNode, reconfigure } from "./test-support/cluster.test-support.ts";
import { Links } from "./test-support/links.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";
import { recordWatch } from "./watch/watching.test-support.ts";

const seed = Number(process.env["SEED"]);
const [count, valueBytes] = [100, 100_000];
const storedBytes = count * valueBytes;
/** 10 Mbit/s. */
const bytesPerMs = 1_250;

let cluster: VirtualCluster;
let links: Links;
let stores: AcceptorStore[];
afterEach(() => cluster.close());

async function start(...names: string[]): Promise<TestNode> {
  [links, stores] = [new Links(), []];
  cluster = await startVirtualCluster(names, seed, {
    limits: defaultReplicaLimits,
    transport: links.transport,
    store: (store) => {
      stores.push(store);
      return store;
    },
  });
  return cluster.node("a");
}

function put(node: TestNode, key: string, bytes: number): Promise<unknown> {
  return cluster.change(node, key, () => ({ kind: "write", payload: new Uint8Array(bytes), output: undefined }));
}

const keyAt = (prefix: string, index: number): string => `${prefix}${String(index).padStart(5, "0")}`;

/** Writes the values at unlimited speed, and then narrows the links. */
async function load(node: TestNode, bytes = valueBytes): Promise<void> {
  const keys = Array.from({ length: count }, (_, index) => keyAt("k", index));
  await mapConcurrently(keys, 50, (key) => put(node, key, bytes));
  await cluster.pause(10);
  Object.assign(links, { bytesPerMs, roundTripMs: 20, sentBytes: 0 });
}

/** Returns a voter that has all values, and the only other one that is up, which has none. */
async function startWithLaggingVoter(): Promise<readonly [TestNode, TestNode]> {
  const a = await start("a", "b", "c");
  const c = cluster.node("c");
  c.crash();
  await load(a);
  await c.restart();
  // A restarted voter does not vote until the others have confirmed that its disk is current (R19).
  await cluster.pause(100);
  cluster.node("b").crash();
  return [a, c];
}

/** Runs small puts until the work has ended, and returns the longest time that one took. Each must succeed. */
async function slowestPutDuring(node: TestNode, work: Promise<unknown>): Promise<number> {
  let [slowestMs, isOver] = [0, false];
  void Promise.allSettled([work]).then(() => (isOver = true));
  for (let index = 0; !isOver; index++) {
    const startedAtMs = cluster.now();
    await put(node, keyAt("a", index), 1);
    slowestMs = Math.max(slowestMs, cluster.now() - startedAtMs);
    await cluster.pause(100);
  }
  await work;
  return slowestMs;
}

async function watchAllValues(node: TestNode): Promise<void> {
  const { eventLog, state } = recordWatch(node, "k");
  await cluster.until("the watch has all values", () => eventLog.includes("synced"));
  expect(state.size).toBe(count);
}

describe("a watch of values that its node lacks (R54)", () => {
  it.each([[["a"]], [["a", "b", "c"]]])("on a node that joins %j leaves room for small writes", async (names) => {
    const [a, d] = [await start(...names), await cluster.add("d")];
    await load(a);
    const change = reconfigure(a, cluster.nodes);
    await cluster.until("d is joining", () => d.replica.status().stage.kind === "joining");
    expect(await slowestPutDuring(a, Promise.all([change, watchAllValues(d)]))).toBeLessThan(1_000);
    // One copy for the store, and at most one for the watch.
    expect(links.sentBytes).toBeLessThan(2.1 * storedBytes);
  });

  it("on a voter that is far behind leaves room for small writes", async () => {
    const [a, c] = await startWithLaggingVoter();
    expect(await slowestPutDuring(a, watchAllValues(c))).toBeLessThan(1_000);
  });

  it("does not wait for a dead voter if no quorum has them", async () => {
    const a = await start("a", "b", "c", "d", "e");
    const behind = [cluster.node("c"), cluster.node("d")];
    for (const node of behind) node.crash();
    await load(a, 10);
    for (const node of behind) await node.restart();
    await cluster.pause(100);
    cluster.node("e").crash();
    const startedAtMs = cluster.now();
    await watchAllValues(a);
    expect(cluster.now() - startedAtMs).toBeLessThan(defaultReplicaLimits.roundMs);
  });
});

async function listAllValues(node: TestNode, reverse = false): Promise<void> {
  const keys: string[] = [];
  for (let [from, end] = ["k", "l"]; ;) {
    const query = { from, end, reverse, entriesMax: 1_000, bytesMax: 1_000_000 };
    const { entries, next } = await node.replica.list(query, cluster.now() + 5_000);
    keys.push(...entries.map(({ key }) => key));
    if (next === undefined) break;
    if (reverse) end = next;
    else from = keyAfter(next);
  }
  expect(keys.toSorted()).toEqual(Array.from({ length: count }, (_, index) => keyAt("k", index)));
}

describe("a list of values that its node lacks (R54)", () => {
  it("on a joining node leaves room for small writes", async () => {
    const [a, d] = [await start("a", "b", "c"), await cluster.add("d")];
    await load(a);
    const change = reconfigure(a, cluster.nodes);
    await cluster.until("d is joining", () => d.replica.status().stage.kind === "joining");
    expect(await slowestPutDuring(a, Promise.all([change, listAllValues(d)]))).toBeLessThan(1_000);
  });

  it("on a voter that is far behind leaves room for small writes", async () => {
    const [a, c] = await startWithLaggingVoter();
    expect(await slowestPutDuring(a, listAllValues(c))).toBeLessThan(1_000);
  });
});

it("a change commits while clients append keys at more than half the link's rate (R54)", async () => {
  const [a, d] = [await start("a"), await cluster.add("d")];
  await load(a);
  const [appendedBytes, share] = [50_000, 0.6];
  const appends: Promise<unknown>[] = [];
  let isOver = false;
  const change = reconfigure(a, [a, d]).finally(() => (isOver = true));
  change.catch(() => undefined);
  const untilMs = cluster.now() + (1.3 * storedBytes) / ((1 - share) * bytesPerMs);
  while (!isOver && cluster.now() < untilMs) {
    appends.push(put(a, keyAt("z", appends.length), appendedBytes));
    await cluster.pause(appendedBytes / (share * bytesPerMs));
  }
  expect(isOver).toBe(true);
  await Promise.all([change, ...appends]);
  expect(d.replica.status().registers).toBeGreaterThanOrEqual(count + appends.length);
  expect(links.sentBytes).toBeLessThan(1.1 * storedBytes + appends.length * appendedBytes);
});

it("a new member gets the values that it missed during the change (R31)", async () => {
  const [a, d] = [await start("a", "b", "c"), await cluster.add("d")];
  await load(a);
  const change = reconfigure(a, cluster.nodes);
  await cluster.until("d is joining", () => d.replica.status().stage.kind === "joining");
  const keys = Array.from({ length: 20 }, (_, index) => keyAt("z", index));
  for (const key of keys) await put(a, key, 10);
  // It keeps the first version of every other key.
  cluster.network.filter(({ messages }, _, to) =>
    to === d.address && messages.some(({ body }) => body.kind.startsWith("accept")) ? "drop" : "deliver",
  );
  for (const key of keys.filter((_, index) => index % 2 === 0)) await put(a, key, 20_000);
  await change;
  const ballotsOf = async (node: TestNode) =>
    (await stores.at(cluster.nodes.indexOf(node))!.get(keys)).map((register) => register?.accepted);
  expect(await ballotsOf(d)).toEqual(await ballotsOf(a));
});
