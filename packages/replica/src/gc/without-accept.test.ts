import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import type { Change } from "../api/change.ts";
import type { AcceptorStore } from "../api/ports.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { Staging } from "../watch/staging.ts";

// Tests what must still hold although a page of tombstones is collected with one prepare and no accept (R14).

let cluster: VirtualCluster;
afterEach(() => cluster.close());

const write: Change<Uint8Array> = () => ({ kind: "write", payload: Uint8Array.of(1), output: new Uint8Array(0) });
const keysOf = (count: number, from = 0) => Array.from({ length: count }, (_, index) => `k${from + index}`);
const isCollected = () => cluster.nodes.every(({ replica }) => replica.status().collection.waiting === 0);

it("applies a write that arrives together with the removal of its key's tombstone", async () => {
  cluster = await startVirtualCluster(["a", "b", "c"], 1, { commands: () => write });
  const [first] = cluster.nodes as [TestNode];
  const command = { encode: () => Uint8Array.of(1), decode: (bytes: Uint8Array) => bytes };
  for (const [index, { replica }] of [...cluster.nodes, ...cluster.nodes, ...cluster.nodes].entries()) {
    const key = `k${index}`;
    await cluster.put(first, key, "v");
    await cluster.remove(first, key);
    let writing: Promise<unknown> | undefined;
    cluster.network.filter(({ messages }) => {
      if (messages.some(({ body }) => body.kind === "collect"))
        writing ??= replica.change(key, write, cluster.now() + 5_000, command).catch((error: unknown) => error);
      return "deliver";
    });
    await cluster.until("the removal is requested", () => writing !== undefined);
    expect(await writing).toMatchObject({ version: 1 });
  }
});

it("collects a page although a store with a full disk has missed large values for some of its keys", async () => {
  let [stores, isFull] = [0, false];
  const store = (inner: AcceptorStore): AcceptorStore =>
    ++stores === 3 ? Object.assign(inner, { room: () => (isFull ? ("low" as const) : ("ample" as const)) }) : inner;
  cluster = await startVirtualCluster(["a", "b", "c"], 1, { store, limits: { settleMs: 2_000 } });
  const [first] = cluster.nodes as [TestNode];
  await Promise.all(keysOf(120).map((key) => cluster.put(first, key, "v")));
  await Promise.all(keysOf(120).map((key) => cluster.remove(first, key)));
  await cluster.until("all stores have the tombstones", () =>
    cluster.nodes.every(({ replica }) => replica.status().collection.waiting === 120),
  );
  isFull = true;
  for (const key of keysOf(30)) await cluster.put(first, key, "x".repeat(400_000));
  await cluster.until("the tombstones are collected", isCollected);
  expect(first.replica.status().collection.collected).toBe(90);
});

it("leaves a watch no memory of the deletions that its view had already forgotten", async () => {
  const awaitsDeletion = vi.spyOn(Staging.prototype, "awaitsDeletion");
  onTestFinished(() => awaitsDeletion.mockRestore());
  cluster = await startVirtualCluster(["a"], 1, { limits: { settleMs: 5_000 } });
  const [{ replica }] = cluster.nodes as [TestNode];
  const watch = replica.watch({ from: "k", end: "l" });
  const reading = async () => {
    while ((await watch.next()) !== undefined);
  };
  reading().catch(() => undefined);
  for (const payload of [Uint8Array.of(1), undefined]) {
    for (let from = 0; from < 10_200; from += 100) {
      const writes = new Map(keysOf(100, from).map((key) => [key, payload]));
      await replica.transact([...writes.keys()], () => ({ writes, output: undefined }), cluster.now() + 5_000);
    }
  }
  await cluster.until("the tombstones are collected", isCollected);
  expect(awaitsDeletion).toHaveReturnedWith(true);
  expect((awaitsDeletion.mock.contexts[0] as Staging).bytes).toBe(0);
});
